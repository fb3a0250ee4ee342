package org.scoutfs.archive.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a small control object: lines {@code NAME VALUE}, and a last line with their checksum. Readers ignore
 * unknown names.
 */
public final class Fields {
    private final Map<String, String> values = new LinkedHashMap<>();

    public Fields with(String name, Object value) {
        values.put(name, value.toString().replace('\n', ' ').replace('\r', ' '));
        return this;
    }

    /**
     * Returns the value of a field.
     *
     * @throws IllegalArgumentException if the field is missing
     */
    public String text(String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("it lacks the field " + name);
        }
        return value;
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns all fields, by their names. */
    public Map<String, String> all() {
        return new LinkedHashMap<>(values);
    }

    public long number(String name) {
        return Long.parseLong(text(name));
    }

    /** Adds the elements of a list as the fields {@code NAME.0}, {@code NAME.1} and so on. */
    public Fields withList(String name, List<String> list) {
        for (int i = 0; i < list.size(); i++) {
            with(name + "." + i, list.get(i));
        }
        return this;
    }

    public List<String> list(String name) {
        List<String> list = new ArrayList<>();
        while (values.containsKey(name + "." + list.size())) {
            list.add(text(name + "." + list.size()));
        }
        return list;
    }

    public byte[] encode() {
        StringBuilder text = new StringBuilder();
        values.forEach(
                (name, value) -> text.append(name).append(' ').append(value).append('\n'));
        return (text + lastLine(text.toString())).getBytes(UTF_8);
    }

    /**
     * Parses what {@link #encode} has written.
     *
     * @throws IllegalArgumentException if the checksum is wrong
     */
    public static Fields decode(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        String before = text.substring(0, text.lastIndexOf('\n', text.length() - 2) + 1);
        if (!text.substring(before.length()).equals(lastLine(before))) {
            throw new IllegalArgumentException("its checksum is wrong");
        }
        Fields fields = new Fields();
        before.lines().map(line -> line.split(" ", 2)).forEach(words -> fields.with(words[0], words[words.length - 1]));
        return fields;
    }

    /** Reads a control object. Returns null if it is missing or damaged. */
    public static @Nullable Fields read(ObjectStorage storage, String name) throws IOException {
        try {
            return decode(storage.get(name));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            return null;
        }
    }

    private static String lastLine(String before) {
        CRC32C crc = new CRC32C();
        crc.update(before.getBytes(UTF_8));
        return "crc32c " + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
    }
}
