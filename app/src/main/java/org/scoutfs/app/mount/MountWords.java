package org.scoutfs.app.mount;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.fuse.mount.MountFlag;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.MountOptions;

/**
 * The words of {@code -o} strings apart: flags of mount(2), words of mount(8), and the rest, which is ours. Later words
 * win.
 *
 * @param flags bits of {@link MountFlag}
 * @param cleared bits that a word has asked not to have
 * @param options comma separated, for {@link org.scoutfs.mount.MountOptions#parse}
 * @param labels comma separated words for the kernel's security module
 * @param special what mount(8) does besides mounting: {@code remount}, {@code bind}, {@code X-mount.mkdir=MODE}, ...; a
 *     value may be empty
 */
record MountWords(long flags, long cleared, String options, String labels, Map<String, String> special) {
    private static final String METADEV_PATH = "metadev_path=";

    /** Who may mount a line of fstab; they imply flags unless later words take these back. */
    private static final Map<String, Set<MountFlag>> IMPLIED = Map.of(
            "user", Set.of(MountFlag.NOSUID, MountFlag.NODEV, MountFlag.NOEXEC),
            "users", Set.of(MountFlag.NOSUID, MountFlag.NODEV, MountFlag.NOEXEC),
            "owner", Set.of(MountFlag.NOSUID, MountFlag.NODEV),
            "group", Set.of(MountFlag.NOSUID, MountFlag.NODEV));

    /** For mount(8), fstab and init systems; and what kernels take no notice of any more. */
    private static final Set<String> IGNORED = Set.of("""
        defaults auto noauto nofail _netdev nouser nousers noowner nogroup silent loud mand nomand iversion noiversion
        """.strip().split(" "));

    private static final Pattern IGNORED_VALUE = Pattern.compile("([xX]-|(comment|uhelper|helper|user)=).*");
    private static final Set<String> LABELS = Set.of("context", "fscontext", "defcontext", "rootcontext");
    private static final Set<String> SPECIAL = Set.of("remount", "bind");
    private static final String SPECIAL_PREFIX = "X-mount.";

    MountWords {
        special = Map.copyOf(special);
    }

    static MountWords split(List<String> texts) {
        long flags = 0;
        long cleared = 0;
        List<String> options = new ArrayList<>();
        List<String> labels = new ArrayList<>();
        Map<String, String> special = new HashMap<>();
        for (String word : texts.stream().flatMap(text -> words(text).stream()).toList()) {
            int equals = word.indexOf('=');
            String name = equals < 0 ? word : word.substring(0, equals);
            Set<MountFlag> implied = IMPLIED.getOrDefault(word, Set.of());
            boolean ofMount = false;
            for (MountFlag flag : MountFlag.values()) {
                if (word.equals(flag.word()) || implied.contains(flag)) {
                    flags = flag.addTo(flags);
                    cleared &= ~flag.bit();
                    ofMount = true;
                } else if (word.equals(flag.opposite())) {
                    flags &= ~flag.bit();
                    cleared |= flag.bit();
                    ofMount = true;
                }
            }
            // With a small x it is the older form.
            String upper = name.startsWith("x-") ? "X" + name.substring(1) : name;
            if (SPECIAL.contains(word) || upper.startsWith(SPECIAL_PREFIX)) {
                special.put(upper, equals < 0 ? "" : word.substring(equals + 1));
            } else if (LABELS.contains(name)) {
                labels.add(word);
            } else if (word.equals("ro") || word.equals("rw") || !ofMount && !isIgnored(word)) {
                options.add(word);
            }
        }
        return new MountWords(flags, cleared, String.join(",", options), String.join(",", labels), special);
    }

    /** Commas between quotation marks belong to a word: security labels may have them. */
    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        boolean quoted = false;
        int from = 0;
        for (int i = 0; i <= text.length(); i++) {
            if (i == text.length() || text.charAt(i) == ',' && !quoted) {
                words.add(plain(text.substring(from, i)));
                from = i + 1;
            } else if (text.charAt(i) == '"') {
                quoted = !quoted;
            }
        }
        return words;
    }

    /** As it was meant if it was pasted or saved on Windows: without blanks at its ends, names in small letters. */
    private static String plain(String word) {
        int equals = word.indexOf('=');
        String name = PastedText.strip(equals < 0 ? word : word.substring(0, equals));
        String value = equals < 0 ? "" : "=" + PastedText.strip(word.substring(equals + 1));
        String lower = name.toLowerCase(Locale.ROOT);
        return (isKnown(lower) ? lower : name) + value;
    }

    private static boolean isKnown(String name) {
        return IGNORED.contains(name)
                || IMPLIED.containsKey(name)
                || SPECIAL.contains(name)
                || LABELS.contains(name)
                || MountOptions.knows(name)
                || Arrays.stream(MountFlag.values())
                        .anyMatch(flag -> name.equals(flag.word()) || name.equals(flag.opposite()));
    }

    private static boolean isIgnored(String word) {
        return word.isEmpty()
                || IGNORED.contains(word)
                || IGNORED_VALUE.matcher(word).matches();
    }

    /** Without options that nobody knows. */
    MountWords onlyKnown() {
        String known = words(options).stream().filter(MountOptions::knows).collect(Collectors.joining(","));
        return new MountWords(flags, cleared, known, labels, special);
    }

    /** As one {@code -o} string, for a process that works in another directory. */
    String text() {
        Stream<String> flagWords = Arrays.stream(MountFlag.values())
                .filter(flag -> flag.in(flags))
                .map(MountFlag::word)
                .sorted();
        return Stream.of(words(options).stream().map(MountWords::absolute), words(labels).stream(), flagWords)
                .flatMap(words -> words)
                .filter(word -> !word.isEmpty())
                .distinct()
                .collect(Collectors.joining(","));
    }

    private static String absolute(String word) {
        if (!word.startsWith(METADEV_PATH)) {
            return word;
        }
        Path device = NameText.path(word.substring(METADEV_PATH.length()));
        return METADEV_PATH + NameText.of(device.toAbsolutePath());
    }
}
