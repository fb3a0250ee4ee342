package org.scoutfs.archive.backend.s3;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A request or an answer of HTTP/1.1.
 *
 * @param first line
 * @param headers lines
 */
record HttpMessage(String first, List<String> headers, byte[] body) {
    static HttpMessage answer(int status, String body, String... headers) {
        return new HttpMessage("HTTP/1.1 " + status + " X", List.of(headers), body.getBytes(StandardCharsets.UTF_8));
    }

    /** As S3 says that it will not. */
    static HttpMessage error(int status, String code, String more, String... headers) {
        return answer(
                status,
                "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<Error><Code>%s</Code><Message>words of the server</Message>%s</Error>"
                        .formatted(code, more),
                headers);
    }

    /** Null if the other side has closed. */
    static HttpMessage readHead(InputStream input) throws IOException {
        String first = line(input);
        if (first == null) {
            return null;
        }
        List<String> headers = new ArrayList<>();
        for (String line = line(input); line != null && !line.isEmpty(); line = line(input)) {
            headers.add(line);
        }
        return new HttpMessage(first, headers, new byte[0]);
    }

    private static String line(InputStream input) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int c = input.read(); c != '\n'; c = input.read()) {
            if (c < 0) {
                return null;
            }
            line.write(c);
        }
        return line.toString(StandardCharsets.ISO_8859_1).strip();
    }

    HttpMessage withBodyOf(InputStream input) throws IOException {
        if (header("Transfer-Encoding").equalsIgnoreCase("chunked")) {
            return with(chunks(input));
        }
        String length = header("Content-Length");
        if (length.isEmpty()) {
            // an answer may end with its connection
            return first.startsWith("HTTP/") ? with(input.readAllBytes()) : this;
        }
        int expected = Integer.parseInt(length);
        byte[] bytes = input.readNBytes(expected);
        if (bytes.length < expected) {
            throw new EOFException(first + " ends early");
        }
        return with(bytes);
    }

    private static byte[] chunks(InputStream input) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int size = size(input); size > 0; size = size(input)) {
            all.write(input.readNBytes(size));
            line(input);
        }
        return all.toByteArray();
    }

    private static int size(InputStream input) throws IOException {
        return Integer.parseInt(line(input).split(";", 2)[0], 16);
    }

    /** Returns this answer in one chunk, without a length. */
    HttpMessage chunked() {
        String text = Integer.toHexString(body.length) + "\r\n" + new String(body, StandardCharsets.ISO_8859_1)
                + "\r\n0\r\n\r\n";
        return without("Content-Length")
                .with("Transfer-Encoding: chunked")
                .with("X-Keep-Chunks: yes")
                .with(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    HttpMessage with(byte[] newBody) {
        return new HttpMessage(first, headers, newBody);
    }

    HttpMessage with(String header) {
        List<String> more = new ArrayList<>(without(header.substring(0, header.indexOf(':'))).headers);
        more.add(header);
        return new HttpMessage(first, more, body);
    }

    HttpMessage without(String name) {
        String start = name.toLowerCase(Locale.ROOT) + ":";
        return new HttpMessage(
                first,
                headers.stream()
                        .filter(line -> !line.toLowerCase(Locale.ROOT).startsWith(start))
                        .toList(),
                body);
    }

    /** Empty if there is none. */
    String header(String name) {
        return headers.stream()
                .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst()
                .orElse("");
    }

    /** Of a request; an empty method means all. */
    boolean is(String method, String part) {
        return (method.isEmpty() || first.startsWith(method + " ")) && first.contains(part);
    }

    byte[] head() {
        return (first + "\r\n" + String.join("\r\n", headers) + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1);
    }
}
