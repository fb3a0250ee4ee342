package org.scoutfs.app;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.backend.AgeKey;
import org.scoutfs.common.command.EmptyWords;
import org.scoutfs.common.system.Users;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Writes one line to the system log before a command destroys data, or changes stores, settings or rules. A host
 * without a system log runs the command anyway.
 */
final class AuditLog {
    /** LOG_AUTHPRIV and LOG_NOTICE of syslog(3). */
    private static final int PRIORITY = 10 << 3 | 5;

    private static final int LOG_PID = 1;
    private static final int MAX_COMMAND_CHARS = 1500;

    private static final Set<String> ALWAYS = Set.of(
            "mkfs",
            "remove",
            "release",
            "move-blocks",
            "punch-offline",
            "prepare-empty-data-device",
            "change-format-version",
            "change-quorum-config",
            "resize-devices",
            "secure on",
            "secure off",
            "secure new-secret",
            "quota set",
            "quota-add",
            "quota-del",
            "quota-wipe",
            "quota-restore",
            "archive prune",
            "archive purge",
            "archive restore",
            "archive rollback",
            "archive store add",
            "archive store accept",
            "archive store retire",
            "archive store lose",
            "archive store rewind",
            "tape label",
            "tape repack",
            "tape rebuild",
            "tape selftest",
            "tape export",
            "tape set");

    /** These change something only with an option that matches. */
    private static final Map<String, String> WITH_OPTION = Map.of(
            "repair",
            "--apply|--undo",
            "archive rules",
            "--set",
            "archive verify",
            "--repair",
            "archive settings",
            "(?!--(path|json)$).*",
            "archive store set",
            "(?!--(path|json)$).*");

    private AuditLog() {}

    static void install(CommandLine line) {
        CommandLine.IExecutionStrategy next = line.getExecutionStrategy();
        line.setExecutionStrategy(parsed -> {
            if (isLogged(parsed)) {
                send("login_user=" + loginUser() + " uid=" + MountCalls.geteuid() + " cwd="
                        + ShownText.asArgument(
                                ShownText.of(NameText.of(Path.of("").toAbsolutePath()))) + " command="
                        + command(parsed.expandedArgs()));
            }
            return next.execute(parsed);
        });
    }

    static boolean isLogged(ParseResult parsed) {
        ParseResult last = parsed;
        while (last.hasSubcommand() && !last.isUsageHelpRequested()) {
            last = last.subcommand();
        }
        String whole = last.commandSpec().qualifiedName();
        String name = whole.substring(whole.indexOf(' ') + 1);
        String options = WITH_OPTION.get(name);
        OptionSpec dryRun = last.matchedOption("--dry-run");
        return !last.isUsageHelpRequested()
                && (dryRun == null || !Boolean.TRUE.equals(dryRun.getValue()))
                && (ALWAYS.contains(name)
                        || options != null
                                && last.matchedOptions().stream()
                                        .anyMatch(option -> option.longestName().matches(options)));
    }

    /** Returns the command as one line, without the secrets that a user may have typed by mistake. */
    static String command(List<String> words) {
        String line = words.stream()
                .map(EmptyWords::given)
                .map(word -> AgeKey.SECRET.matcher(word).replaceAll("KEY").replaceAll("://[^@?]*@", "://"))
                .map(ShownText::of)
                .map(ShownText::asArgument)
                .collect(Collectors.joining(" ", "scoutfs ", ""));
        return line.length() > MAX_COMMAND_CHARS ? line.substring(0, MAX_COMMAND_CHARS) + " ..." : line;
    }

    private static String loginUser() {
        long uid = Users.loggedIn();
        return uid < 0 ? "none" : Accounts.USERS.name((int) uid);
    }

    private static void send(String text) {
        try (Arena arena = Arena.ofConfined()) {
            // The library keeps the pointer to the name.
            CFunction.ofInt("openlog")
                    .call(Arena.global().allocateFrom("scoutfs").address(), LOG_PID, 0);
            CFunction.ofInt("syslog")
                    .call(
                            PRIORITY,
                            arena.allocateFrom("%s").address(),
                            arena.allocateFrom(text).address());
        }
    }
}
