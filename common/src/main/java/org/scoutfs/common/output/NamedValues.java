package org.scoutfs.common.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** A row of names with values, shown as a pattern says or one a line; or only the value of one of them. */
public final class NamedValues implements Row {
    /** How a name stands before its value. */
    public enum Style {
        /** Left-aligned to 17 columns. */
        PADDED("%-17s %s\n"),
        COLON("%s: %s\n");

        private final String line;

        Style(String line) {
            this.line = line;
        }
    }

    private record Value(String name, String text, Consumer<FieldSink> field) {}

    private final String line;
    private final boolean together;
    private final List<Value> values = new ArrayList<>();
    private @Nullable String single;

    public NamedValues(Style style) {
        this.line = style.line;
        this.together = false;
    }

    /**
     * @param line all of its text: a format for the texts of the values, in their order, whether it shows them or not
     */
    public NamedValues(String line) {
        this.line = line;
        this.together = true;
    }

    /** @param shown text that is no format */
    public static NamedValues shownAs(String shown) {
        return new NamedValues(shown.replace("%", "%%"));
    }

    public NamedValues unsigned(String name, long value) {
        return add(name, Long.toUnsignedString(value), to -> to.unsigned(name, value));
    }

    public NamedValues signed(String name, long value) {
        return add(name, Long.toString(value), to -> to.signed(name, value));
    }

    public NamedValues text(String name, String value) {
        return add(name, value, to -> to.text(name, value));
    }

    /** Shown with commas between them. */
    public NamedValues texts(String name, List<String> value) {
        return add(name, String.join(",", value), to -> to.texts(name, value));
    }

    /** Shown as 0 or 1. */
    public NamedValues flag(String name, boolean value) {
        return add(name, value ? "1" : "0", to -> to.flag(name, value));
    }

    /** Shown as nothing. */
    public NamedValues rows(String name, List<? extends Row> rows) {
        return add(name, "", to -> to.rows(name, rows));
    }

    private NamedValues add(String name, String text, Consumer<FieldSink> field) {
        values.add(new Value(name, text, field));
        return this;
    }

    /**
     * Only the value of {@code name}, or all if it is null.
     *
     * @throws FsException EINVAL for a name that there is not
     */
    public NamedValues only(@Nullable String name) throws FsException {
        single = name == null ? null : PastedText.strip(name).toLowerCase(Locale.ROOT);
        if (name != null && values.stream().noneMatch(value -> value.name.equals(single))) {
            String known = values.stream().map(Value::name).collect(Collectors.joining(", "));
            String text = "unknown field: '" + name + "'";
            throw new FsException(Errno.EINVAL, text, new BadValue(text, "one of " + known));
        }
        return this;
    }

    @Override
    public String text() {
        if (together) {
            return line.formatted(values.stream().map(Value::text).toArray());
        }
        return values.stream()
                .filter(this::isShown)
                .map(value -> single == null ? line.formatted(value.name, value.text) : value.text + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public void fields(FieldSink to) {
        values.stream().filter(this::isShown).forEach(value -> value.field.accept(to));
    }

    private boolean isShown(Value value) {
        return single == null || value.name.equals(single);
    }
}
