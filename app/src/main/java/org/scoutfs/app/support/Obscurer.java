package org.scoutfs.app.support;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Puts other words for names of hosts, directories, devices and files, and for IP addresses: the same for the same, so
 * that one can still follow them. The words come from a key, without which nobody can try whether a name is behind one.
 * Names are found where they are known, in paths, in URLs, in options for buckets, and in single quotes, as messages
 * have them. A bucket or host that was seen in a URL is known from then on.
 */
final class Obscurer {
    private static final int WORD_BYTES = 4;

    /** Parts of paths that say nothing about whose they are. */
    private static final Pattern HARMLESS = Pattern.compile(
            "\\.{0,2}|bin|data|dev|etc|fence|fuse|home|lib|lib64|libexec|log|mapper|media|meta|mnt|null|opt|proc|root|run"
                + "|sbin|self|srv|sys|tmp|usr|var|\\d+|f\\.[0-9a-f]{6}\\.r\\.[0-9a-f]{6}"
                + "|(sd[a-z]+|vd[a-z]+|nvme\\d+n|loop|dm-)\\d*(p\\d+)?|scoutfs[-@.\\w]*");

    /** All below them is of the system. */
    private static final Pattern SYSTEM = Pattern.compile("/(proc|sys|usr|lib|lib64|bin|sbin)(/.*)?", Pattern.DOTALL);

    private static final String IPV4 = "(?<![\\w.])\\d{1,3}(?:\\.\\d{1,3}){3}(?![\\w]|\\.\\d)";
    private static final String IPV6 = "(?<![\\w:])(?:(?:[0-9a-fA-F]{1,4}:){7}[0-9a-fA-F]{1,4}"
            + "|(?:[0-9a-fA-F]{1,4}:){1,6}(?::[0-9a-fA-F]{1,4}){1,6})(?![\\w:])";
    private static final String REST_OF_PATH = "/[^\\s'\"<>|;,()\\[\\]{}=:]+";
    private static final String PATH = "(?<![\\w.:/<])" + REST_OF_PATH;

    /** On another host. */
    private static final String REMOTE_PATH = "(?<![\\w.-])[\\w.-]++:" + REST_OF_PATH;

    /** The path of a user's file in a message of an agent or a scrub: not in quotes, and with any characters. */
    private static final String FILE =
            "(?<=archive |stage |part of |staging of |release |look at |cannot read |problem |] |: )/(?:.*(?=, will"
                + " try again: | is put off, | is postponed[,:] | is not released: |, \\d+ waiting operation)|.*?(?=:"
                + " |(?m:$)))";

    private static final String URL = "(?<![\\w+.-])[a-zA-Z][\\w+.-]*+://[^\\s'\"<>]*[^\\s'\"<>.,;:)\\]]";
    private static final String OPTION_VALUE =
            "(?<=--(?:endpoint|endpoint-url|profile|region)[= ])[^\\s'\"]*[^\\s'\".,;:]";
    private static final Pattern URL_PART = Pattern.compile("[^/:?&=@]+");
    private static final Pattern URL_HOST = Pattern.compile("://(?:[^\\s/@]*@)?([\\w.-]*\\w)");
    private static final int MAX_LEARNED = 1000;

    private final Set<String> learned = new HashSet<>();
    private final Mac mac;
    private final Pattern names;

    /**
     * @param key whoever has the same gets the same words
     * @param known names and paths that can be anywhere in a text
     */
    Obscurer(byte[] key, List<String> known) {
        try {
            mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        String words = known.stream()
                .flatMap(word -> Stream.of(word, inMountTable(word), ShownText.of(word)))
                .filter(word -> word.length() > 1)
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .map(word -> "(?<![\\w-])" + Pattern.quote(word) + "(?![\\w-])"
                        + (word.startsWith("/") ? "(?:" + REST_OF_PATH + ")?" : ""))
                .collect(Collectors.joining("|"));
        names = Pattern.compile("(?<file>" + FILE + ")|(?<url>" + URL + ")|(?<value>" + OPTION_VALUE + ")|(?<known>"
                + (words.isEmpty() ? "(?!)" : words) + ")|(?<quoted>(?<!\\w)'[^'\\n]+')|(?<ip>" + IPV4 + "|" + IPV6
                + ")|(?<remote>" + REMOTE_PATH + ")|(?<path>" + PATH + ")");
    }

    /** As the kernel writes it where blanks part columns. */
    private static String inMountTable(String word) {
        return word.replace("\\", "\\134")
                .replace(" ", "\\040")
                .replace("\t", "\\011")
                .replace("\n", "\\012");
    }

    /** Remembers the buckets and hosts of the URLs in a text: messages also name them alone. */
    synchronized void learn(String text) {
        URL_HOST.matcher(text)
                .results()
                .map(match -> match.group(1))
                .filter(host -> !host.matches(IPV4) && !HARMLESS.matcher(host).matches())
                .takeWhile(_ -> learned.size() < MAX_LEARNED)
                .forEach(learned::add);
    }

    synchronized String text(String text) {
        learn(text);
        String obscured = names.matcher(text).replaceAll(match -> Matcher.quoteReplacement(word(match)));
        if (learned.isEmpty()) {
            return obscured;
        }
        String hosts = learned.stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .map(Pattern::quote)
                .collect(Collectors.joining("|", "(?<![\\w-])(?:", ")(?![\\w-])"));
        return Pattern.compile(hosts).matcher(obscured).replaceAll(match -> name(match.group()));
    }

    private String word(MatchResult match) {
        String found = match.group();
        if (match.group("file") != null) {
            return steps(found);
        }
        if (match.group("url") != null || match.group("value") != null || match.group("remote") != null) {
            return url(found);
        }
        if (match.group("known") != null) {
            return found.startsWith("/") ? path(found) : word("name", found);
        }
        if (match.group("quoted") != null) {
            return "'" + quoted(found.substring(1, found.length() - 1)) + "'";
        }
        return match.group("ip") == null ? path(found) : address(found);
    }

    private String address(String address) {
        return address.startsWith("127.") || address.equals("0.0.0.0") ? address : word("ip", address);
    }

    /** Only its scheme, numbers and punctuation stay. */
    private String url(String url) {
        int start = url.matches("(?s)\\w+://.*") ? url.indexOf("://") : 0;
        return url.substring(0, start)
                + URL_PART.matcher(url.substring(start))
                        .replaceAll(part -> Matcher.quoteReplacement(
                                part.group().matches(IPV4) ? address(part.group()) : name(part.group())));
    }

    /** A command that a message tells to run, or a name. */
    private String quoted(String text) {
        if (text.startsWith("scoutfs ") || text.startsWith("umount ")) {
            return text(text);
        }
        return text.startsWith("/") ? path(text) : text.contains("://") ? url(text) : name(text);
    }

    private String path(String path) {
        return SYSTEM.matcher(path).matches() ? path : steps(path);
    }

    private String steps(String path) {
        return Arrays.stream(path.split("/", -1)).map(this::name).collect(Collectors.joining("/"));
    }

    private String name(String name) {
        return HARMLESS.matcher(name).matches() ? name : word("name", name);
    }

    private String word(String kind, String text) {
        byte[] digest = mac.doFinal(NameText.encode(text));
        return kind + "-" + HexFormat.of().formatHex(digest, 0, WORD_BYTES);
    }

    /** Of a word that people give on several hosts. */
    static byte[] key(String word) {
        return ("scoutfs support " + word).getBytes(StandardCharsets.UTF_8);
    }
}
