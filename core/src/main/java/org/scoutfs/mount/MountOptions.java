package org.scoutfs.mount;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.Scope;
import org.scoutfs.host.Networks;

/**
 * The options of one mount: an option string parsed, of which some values may change while mounted. Safe for all
 * threads.
 *
 * <p>Names and ranges are the reference's; besides them this implementation knows {@code meta_cache},
 * {@code item_cache} and {@code data_cache} (bytes of memory) {@code cache} (what the kernel may cache: none,
 * attributes or leased) {@code transport} (how FUSE requests come: auto, device or io_uring), {@code networks} (whose
 * hosts may take part), {@code file_locks} (cluster or local), {@code exclusive} (no other mount of the volume)
 * {@code only_root} (no other user of the mount), {@code norestart} and {@code restart_with_silent_data_loss} (what
 * follows the death of a FUSE daemon).
 */
public final class MountOptions {
    private static final Map<String, MountOption> BY_NAME = byName();

    /** Given twice they are a mistake; other options override earlier ones. */
    private static final Set<MountOption> ONCE = Set.of(MountOption.QUORUM_SLOT_NR, MountOption.ORPHAN_SCAN_DELAY_MS);

    private final Map<MountOption, Long> values = new ConcurrentHashMap<>();
    private @Nullable String metadevPath;
    private boolean acl = true;
    private boolean readOnly;
    private boolean exclusive;
    private boolean onlyRoot;
    private boolean restarts = true;
    private boolean restartsAfterLoss;
    private Scope fileLocks = Scope.CLUSTER;
    private String kernelCache = "leased";
    private String transport = "auto";
    private volatile Networks networks = Networks.ALL;

    private MountOptions() {
        for (MountOption option : MountOption.values()) {
            values.put(option, option.defaultValue());
        }
    }

    private static Map<String, MountOption> byName() {
        Map<String, MountOption> map = new HashMap<>();
        for (MountOption option : MountOption.values()) {
            map.put(option.optionName(), option);
        }
        return Map.copyOf(map);
    }

    /** All defaults: a client that is no quorum member. */
    public static MountOptions defaults() {
        return new MountOptions();
    }

    /**
     * Parses a comma separated option string, which may be empty.
     *
     * @throws FsException EINVAL naming the option, what it allows and what was found
     */
    public static MountOptions parse(String text) throws FsException {
        MountOptions options = new MountOptions();
        Set<MountOption> seen = new HashSet<>();
        for (String word : text.split(",", -1)) {
            if (!word.isEmpty()) {
                options.parseWord(word, seen);
            }
        }
        if (options.restartsAfterLoss && !options.restarts) {
            throw new FsException(
                    Errno.EINVAL,
                    "the mount options norestart and restart_with_silent_data_loss contradict each other: give one");
        }
        return options;
    }

    private void parseWord(String word, Set<MountOption> seen) throws FsException {
        String name = name(word);
        String value = word.substring(Math.min(word.length(), name.length() + 1));
        MountOption number = BY_NAME.get(name);
        if (number != null) {
            if (!seen.add(number) && ONCE.contains(number)) {
                throw new FsException(Errno.EINVAL, "multiple " + name + " options provided, only provide one.");
            }
            values.put(number, number.parse(value, "option"));
            return;
        }
        switch (name) {
            case "metadev_path" -> {
                if (value.isEmpty()) {
                    throw new FsException(
                            Errno.EINVAL, "mount option metadev_path needs the path of the metadata device");
                }
                metadevPath = value;
            }
            case "acl" -> acl = true;
            case "noacl" -> acl = false;
            case "ro" -> readOnly = true;
            case "rw" -> readOnly = false;
            case "exclusive" -> exclusive = isPlain(word, name);
            case "only_root" -> onlyRoot = isPlain(word, name);
            case "norestart" -> restarts = !isPlain(word, name);
            case "restart_with_silent_data_loss" -> restartsAfterLoss = isPlain(word, name);
            case "cache" -> {
                String choice = value.toLowerCase(Locale.ROOT);
                if (!Set.of("none", "attributes", "leased").contains(choice)) {
                    throw new FsException(
                            Errno.EINVAL, "mount option cache=" + value + " is not one of none, attributes, leased");
                }
                kernelCache = choice;
            }
            case "transport" -> {
                String choice = value.toLowerCase(Locale.ROOT);
                if (!Set.of("auto", "device", "io_uring").contains(choice)) {
                    throw new FsException(
                            Errno.EINVAL, "mount option transport=" + value + " is not one of auto, device, io_uring");
                }
                transport = choice;
            }
            case "file_locks" -> {
                String choice = value.toLowerCase(Locale.ROOT);
                if (!Set.of("cluster", "local").contains(choice)) {
                    throw new FsException(
                            Errno.EINVAL, "mount option file_locks=" + value + " is not one of cluster, local");
                }
                fileLocks = choice.equals("local") ? Scope.LOCAL : Scope.CLUSTER;
            }
            case "networks" -> networks = Networks.parse(value);
            default ->
                throw new FsException(
                        Errno.EINVAL,
                        "Unknown or malformed option, \"" + word + "\"; "
                                + (looksLikeNetwork(word)
                                        ? "between the networks of the option networks stands ':', not ','"
                                        : "'scoutfs mount --help' lists the options"));
        }
    }

    /** @return true */
    private static boolean isPlain(String word, String name) throws FsException {
        if (!word.equals(name)) {
            throw new FsException(Errno.EINVAL, "mount option " + name + " takes no value, found " + word);
        }
        return true;
    }

    private static boolean looksLikeNetwork(String word) {
        return word.matches("[0-9]+\\.[0-9./:]+");
    }

    /** The present value of a number. */
    public long get(MountOption option) {
        return Objects.requireNonNull(values.get(option));
    }

    int getInt(MountOption option) {
        return (int) get(option);
    }

    /**
     * Changes an option while mounted.
     *
     * @throws FsException EINVAL if it may not change or the value is not allowed; the old value stays
     */
    public void set(MountOption option, String value) throws FsException {
        if (!option.writable()) {
            throw new FsException(Errno.EINVAL, "mount option " + option.optionName() + " cannot change while mounted");
        }
        values.put(option, option.parse(value, "value " + value));
    }

    /** Path of the metadata device if the option string named one. */
    public @Nullable String metadevPath() {
        return metadevPath;
    }

    public boolean acl() {
        return acl;
    }

    public boolean readOnly() {
        return readOnly;
    }

    /** Whether no other mount may use the volume as long as this one lives. */
    public boolean exclusive() {
        return exclusive;
    }

    /** Whether the kernel lets only root use a FUSE mount. */
    public boolean onlyRoot() {
        return onlyRoot;
    }

    /** Where the file locks of programs are to hold. With no other mount the kernel's own are right, and free. */
    public Scope fileLocks() {
        return exclusive ? Scope.LOCAL : fileLocks;
    }

    /** Whether a FUSE mount gets a new daemon when its daemon dies. */
    public boolean restarts() {
        return restarts;
    }

    /** Whether it gets one even if the crash has lost changes which programs were told are done. */
    public boolean restartsAfterLoss() {
        return restartsAfterLoss;
    }

    /** The options that may change while mounted, as they are now: an option string. */
    public String changeable() {
        return Stream.concat(
                        Stream.of(MountOption.values())
                                .filter(MountOption::writable)
                                .map(option -> option.optionName() + "=" + get(option)),
                        Stream.of("networks=" + networks))
                .collect(Collectors.joining(","));
    }

    /** Takes the values of {@link #changeable}. */
    public void change(String text) throws FsException {
        for (String word : text.split(",", -1)) {
            if (knows(word)) {
                parseWord(word, new HashSet<>());
            }
        }
    }

    /** auto, device or io_uring: how the requests of a FUSE mount come from the kernel. */
    public String transport() {
        return transport;
    }

    /** none, attributes or leased: what the kernel may cache of a FUSE mount. */
    public String kernelCache() {
        return kernelCache;
    }

    /** Whose hosts this mount serves while it leads, and whose votes count for it. */
    public Networks networks() {
        return networks;
    }

    void setNetworks(Networks allowed) {
        networks = allowed;
    }

    /** Whether the mount may be elected; otherwise it is a client only. */
    public boolean isQuorumMember() {
        return get(MountOption.QUORUM_SLOT_NR) >= 0;
    }

    /** Whether there is an option of this name, whatever its value. */
    public static boolean knows(String word) {
        String name = name(word);
        return BY_NAME.containsKey(name)
                || Set.of(
                                "metadev_path",
                                "acl",
                                "noacl",
                                "ro",
                                "rw",
                                "exclusive",
                                "only_root",
                                "norestart",
                                "restart_with_silent_data_loss",
                                "cache",
                                "transport",
                                "file_locks",
                                "networks")
                        .contains(name);
    }

    private static String name(String word) {
        int equals = word.indexOf('=');
        return equals < 0 ? word : word.substring(0, equals);
    }

    /**
     * Whether one more word of an option string would change nothing.
     *
     * @throws FsException EINVAL as {@link #parse}
     */
    public boolean holds(String word) throws FsException {
        MountOptions other = parse(word);
        String name = name(word);
        MountOption number = BY_NAME.get(name);
        if (number != null) {
            return get(number) == other.get(number);
        }
        return switch (name) {
            case "metadev_path" -> Objects.equals(metadevPath, other.metadevPath);
            case "acl", "noacl" -> acl == other.acl;
            case "ro", "rw" -> readOnly == other.readOnly;
            case "exclusive" -> exclusive;
            case "only_root" -> onlyRoot;
            case "norestart" -> !restarts;
            case "restart_with_silent_data_loss" -> restartsAfterLoss;
            case "cache" -> kernelCache.equals(other.kernelCache);
            case "file_locks" -> fileLocks == other.fileLocks;
            case "networks" -> networks.equals(other.networks);
            default -> transport.equals(other.transport);
        };
    }

    /**
     * The options as mount tables show them (spec/interfaces/mounting.md#what-mount-tables-show): {@code acl} first,
     * then in alphabetical order.
     */
    public String shown(String metadev) {
        Map<String, String> words = new TreeMap<>();
        for (MountOption option : MountOption.values()) {
            if (option.shown() && !(option == MountOption.QUORUM_SLOT_NR && !isQuorumMember())) {
                words.put(option.optionName(), Long.toString(get(option)));
            }
        }
        words.put("metadev_path", metadev);
        if (exclusive) {
            words.put("exclusive", "");
        }
        if (fileLocks == Scope.LOCAL) {
            words.put("file_locks", "local");
        }
        if (onlyRoot) {
            words.put("only_root", "");
        }
        if (!networks.equals(Networks.ALL)) {
            words.put("networks", networks.toString());
        }
        if (!acl) {
            words.put("noacl", "");
        }
        StringBuilder text = new StringBuilder(readOnly ? "ro" : "rw").append(acl ? ",acl" : "");
        words.forEach((name, value) -> text.append(',').append(name).append(value.isEmpty() ? "" : "=" + value));
        return text.toString();
    }

    @Override
    public String toString() {
        return shown(metadevPath == null ? "" : metadevPath).toLowerCase(Locale.ROOT);
    }
}
