package org.scoutfs.app.requestfiles;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** Reads paths as Windows, macOS and shells give them. A file that has exactly the typed name comes first. */
final class RequestPaths {
    /** A drive letter, or a server and its share. */
    private static final Pattern SHARE = Pattern.compile("^(?:[A-Za-z]:(?=\\\\)|\\\\\\\\[^\\\\]+\\\\[^\\\\]+)");

    private static final Pattern SHARE_URL = Pattern.compile("(?is)smb://[^/]+/[^/]+(.*)");
    private static final Pattern SHELL_ESCAPE = Pattern.compile("\\\\([ \\p{Punct}])");

    /** What Notepad calls ANSI in western countries. */
    private static final Charset ANSI = Charset.forName("windows-1252");

    private RequestPaths() {}

    /** Returns the path relative to {@code top}, as an argument for a command. The file need not exist. */
    static String read(String typed, Path top) throws FsException {
        boolean doubleQuoted = typed.matches("(?s)[\"\u201c].*[\"\u201d]");
        String plain = relative(doubleQuoted ? unquoted(typed) : typed, top);
        if (doubleQuoted || exists(top, plain) || SHARE.matcher(typed).find()) {
            return plain;
        }
        if (typed.matches("(?s)['\u2018].*['\u2019]")) {
            return relative(unquoted(typed).replace("'\\''", "'"), top);
        }
        // For a deleted file, only a backslash before a blank tells a shell's escape from a separator of Windows.
        String unescaped = relative(SHELL_ESCAPE.matcher(typed).replaceAll("$1"), top);
        return typed.contains("\\ ") || exists(top, unescaped) ? unescaped : plain;
    }

    private static String unquoted(String text) {
        return text.substring(1, text.length() - 1);
    }

    private static String relative(String typed, Path top) throws FsException {
        if (typed.isEmpty()) {
            throw new FsException(Errno.EINVAL, "needs a path");
        }
        String path = typed;
        // A name on the volume may have backslashes, or bytes that are no UTF-8.
        if (path.startsWith("/") || !exists(top, path)) {
            path = UTF_8.newEncoder().canEncode(path) ? path : new String(NameText.encode(path), ANSI);
            path = SHARE.matcher(path).replaceFirst("").replace('\\', '/');
        }
        List<String> names = Stream.of(withoutShare(path, top).split("/"))
                .filter(name -> !name.isEmpty())
                .toList();
        if (names.contains("..")) {
            throw new FsException(Errno.EINVAL, "has '..' in its path. Paths begin at the top of the share");
        }
        String relative = names.isEmpty() ? "." : withStoredAccents(names, top);
        // Commands take these for standard input and for files of arguments.
        return relative.startsWith("-") || relative.startsWith("@") ? "./" + relative : relative;
    }

    /** Removes the share's path on this host, its mount point on a Mac, or its URL. */
    private static String withoutShare(String path, Path top) {
        String whole = NameText.of(top);
        if ((path + "/").startsWith(whole + "/")) {
            return path.substring(whole.length());
        }
        if (path.startsWith("/Volumes/") && !exists(top, "Volumes")) {
            return path.replaceFirst("^/Volumes/[^/]+", "");
        }
        Matcher url = SHARE_URL.matcher(path);
        return url.matches() ? percentDecoded(path.substring(url.start(1))) : path;
    }

    private static String percentDecoded(String path) {
        try {
            String decoded = URLDecoder.decode(path.replace("+", "%2B"), UTF_8);
            return decoded.indexOf(0) < 0 ? decoded : path;
        } catch (IllegalArgumentException e) {
            // The percent sign is a part of a name.
            return path;
        }
    }

    /** Joins the names, each with composed or decomposed accents as its directory has it. */
    private static String withStoredAccents(List<String> names, Path top) {
        List<String> stored = new ArrayList<>();
        Path directory = top;
        boolean found = true;
        for (String name : names) {
            String spelling = found ? spellingIn(directory, name) : name;
            stored.add(spelling);
            found = found && exists(directory, spelling);
            if (found) {
                directory = directory.resolve(NameText.path(spelling));
            }
        }
        return String.join("/", stored);
    }

    private static String spellingIn(Path directory, String name) {
        String composed = Normalizer.normalize(name, Normalizer.Form.NFC);
        String decomposed = Normalizer.normalize(name, Normalizer.Form.NFD);
        if (composed.equals(decomposed)) {
            return name;
        }
        return Stream.of(name, composed, decomposed)
                .filter(spelling -> exists(directory, spelling))
                .findFirst()
                .orElse(name);
    }

    private static boolean exists(Path directory, String path) {
        return Files.exists(directory.resolve(NameText.path(path)), LinkOption.NOFOLLOW_LINKS);
    }
}
