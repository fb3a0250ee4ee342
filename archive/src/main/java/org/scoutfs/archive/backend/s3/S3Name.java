package org.scoutfs.archive.backend.s3;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The parsed place of a store in a bucket: {@code s3://BUCKET/PREFIX?option=value&option=value}.
 *
 * @param prefix the prefix of all keys; ends with a slash, or is empty
 * @param options the options by name, as in {@link S3Options} but without the dashes
 */
record S3Name(String bucket, String prefix, Map<String, String> options) {
    static final String SCHEME = "s3://";

    /**
     * Parses the place of a store in a bucket.
     *
     * @throws IllegalArgumentException if it is malformed; the message is for the user
     */
    static S3Name parse(String text) {
        if (!text.startsWith(SCHEME)) {
            throw new IllegalArgumentException("'" + text + "' does not begin with " + SCHEME);
        }
        String[] parts = text.substring(SCHEME.length()).split("\\?", 2);
        String[] place = parts[0].split("/", 2);
        if (place[0].isEmpty()) {
            throw new IllegalArgumentException("'" + text + "' names no bucket: write s3://BUCKET/PREFIX");
        }
        return new S3Name(
                place[0],
                prefix(text, place.length == 1 ? "" : place[1]),
                parts.length == 1 ? Map.of() : options(text, parts[1]));
    }

    private static String prefix(String text, String path) {
        String trimmed = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        if (trimmed.isEmpty()) {
            return "";
        }
        if (!isPath(trimmed)) {
            throw new IllegalArgumentException(
                    "the prefix of '" + text + "' has an empty step (//), or a step '.' or '..'");
        }
        return trimmed + "/";
    }

    /**
     * Whether no component of a path is empty, "." or "..". On a server that keeps objects as files, such components
     * could lead outside the prefix.
     */
    static boolean isPath(String path) {
        return Arrays.stream(path.split("/", -1))
                .noneMatch(step -> step.isEmpty() || step.equals(".") || step.equals(".."));
    }

    private static Map<String, String> options(String text, String query) {
        Map<String, String> options = new LinkedHashMap<>();
        for (String word : query.split("&", -1)) {
            String[] option = word.split("=", 2);
            if (option.length == 1 || option[0].isEmpty()) {
                throw new IllegalArgumentException("'" + word + "' in '" + text + "' is not of the form option=value");
            }
            options.put(option[0], URLDecoder.decode(option[1].replace("+", "%2B"), StandardCharsets.UTF_8));
        }
        return options;
    }

    /** Returns the text from which {@link #parse} would make this name. */
    String text() {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        options.forEach((option, value) -> query.add(option + "=" + encoded(value)));
        return place() + query;
    }

    /** Encodes the value of an option. Colons and slashes are kept, so that URLs and paths stay readable. */
    private static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%3A", ":")
                .replace("%2F", "/");
    }

    /** Returns {@code s3://BUCKET/PREFIX}, without options. */
    String place() {
        return SCHEME + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
    }
}
