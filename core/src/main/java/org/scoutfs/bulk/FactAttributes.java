package org.scoutfs.bulk;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.IndexMark;

/**
 * The attributes of {@link FileFacts}, as an immutable map. A file has few, with long names. So this optimization
 * hashes no name, and parses the marks only once ({@code bench/run transfers --only fresh small}). Thread-safe.
 */
final class FactAttributes extends AbstractMap<String, String> {
    /** Each name is followed by its value. */
    private final String[] texts;

    /** It is immutable, so threads that race to set it do no harm. */
    private @Nullable List<IndexMark> marks;

    private FactAttributes(String[] texts) {
        this.texts = texts;
    }

    static FactAttributes of(Map<String, String> attributes) {
        if (attributes instanceof FactAttributes same) {
            return same;
        }
        String[] texts = new String[2 * attributes.size()];
        int at = 0;
        for (Entry<String, String> attribute : attributes.entrySet()) {
            texts[at++] = Objects.requireNonNull(attribute.getKey());
            texts[at++] = Objects.requireNonNull(attribute.getValue());
        }
        return new FactAttributes(texts);
    }

    static FactAttributes read(ByteBuffer from, int count) {
        if (count < 0 || count > from.remaining()) {
            throw new BufferUnderflowException();
        }
        String[] texts = new String[2 * count];
        for (int at = 0; at < texts.length; at++) {
            texts[at] = WireText.read(from);
        }
        return new FactAttributes(texts);
    }

    /** Returns these attributes with one that is added or replaced. */
    FactAttributes with(String name, String value) {
        int at = indexOf(name);
        String[] all = Arrays.copyOf(texts, Math.max(texts.length, at + 2));
        all[at] = name;
        all[at + 1] = value;
        return new FactAttributes(all);
    }

    /** Returns the length of the array for an unknown name. */
    private int indexOf(@Nullable Object name) {
        int at = 0;
        while (at < texts.length && !texts[at].equals(name)) {
            at += 2;
        }
        return at;
    }

    /** Returns the marks of one index, in its order. */
    List<IndexMark> marks(IndexMark.Kind kind) {
        List<IndexMark> all = marks;
        if (all == null) {
            all = parseMarks();
            marks = all;
        }
        int from = 0;
        while (from < all.size() && all.get(from).kind() != kind) {
            from++;
        }
        int end = from;
        while (end < all.size() && all.get(end).kind() == kind) {
            end++;
        }
        return from == end ? List.of() : end - from == all.size() ? all : all.subList(from, end);
    }

    private List<IndexMark> parseMarks() {
        List<IndexMark> all = new ArrayList<>();
        for (int at = 0; at < texts.length; at += 2) {
            IndexMark mark = IndexMark.parse(texts[at]);
            if (mark != null) {
                all.add(mark);
            }
        }
        all.sort((a, b) -> a.kind() == b.kind()
                ? Long.compareUnsigned(a.minor(), b.minor())
                : a.kind().compareTo(b.kind()));
        return List.copyOf(all);
    }

    @Override
    public int size() {
        return texts.length / 2;
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return indexOf(name) < texts.length;
    }

    @Override
    public @Nullable String get(@Nullable Object name) {
        int at = indexOf(name);
        return at < texts.length ? texts[at + 1] : null;
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super String> visitor) {
        for (int at = 0; at < texts.length; at += 2) {
            visitor.accept(texts[at], texts[at + 1]);
        }
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        Set<Entry<String, String>> entries = new LinkedHashSet<>();
        forEach((name, value) -> entries.add(Map.entry(name, value)));
        return Collections.unmodifiableSet(entries);
    }
}
