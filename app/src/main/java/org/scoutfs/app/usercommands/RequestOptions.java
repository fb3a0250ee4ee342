package org.scoutfs.app.usercommands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.libc.NameText;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The options with which {@code archive stage} and {@code archive release} make requests to the agent when no store is
 * given.
 */
public final class RequestOptions {
    private static final List<String> NAMES = List.of("--no-wait", "--cancel", "--json", "--progress");

    /** The options that make a command work on the stores itself, instead of making requests. */
    private static final List<String> DIRECT = List.of("--store", "--all", "--accept-older", "--dry-run");

    @Mixin
    private UserOptions options = new UserOptions();

    @Option(
            names = "--no-wait",
            description = "Return as soon as the requests are made, without waiting for the agent.")
    private boolean noWait;

    @Option(
            names = "--cancel",
            description = "Cancel your requests for these files. Root cancels the requests of all users.")
    private boolean cancel;

    /**
     * Rejects options such as {@code --no-wait}, which apply only to requests to the agent, in a command that works on
     * the stores itself.
     */
    public void requireNone(CommandLine command) {
        for (String name : NAMES) {
            if (command.getParseResult().hasMatchedOption(name)) {
                String others = DIRECT.stream()
                        .filter(command.getParseResult()::hasMatchedOption)
                        .collect(Collectors.joining(" and "));
                throw new ParameterException(command, name + " is for requests to the agent: leave out " + others);
            }
        }
    }

    /** Returns the files, with {@code -} replaced by the paths from standard input. */
    public List<Path> withListed(List<Path> files) throws FsException, IOException {
        return options.paths(files.stream().map(NameText::of).toList());
    }

    /**
     * Makes or cancels the requests for some files.
     *
     * @param kind STAGE or RELEASE
     * @return the exit code
     */
    public int run(CommandLine command, IndexMark.Kind kind, List<Path> files, Requests.Server server)
            throws FsException, IOException {
        if (files.isEmpty()) {
            throw new ParameterException(command, "name files or directories, or - for a list on standard input");
        }
        List<String> paths = files.stream().map(NameText::of).toList();
        BulkOrder request = kind == IndexMark.Kind.STAGE ? BulkOrder.REQUEST_STAGE : BulkOrder.REQUEST_RELEASE;
        return cancel
                ? Requests.run(command, options, paths, BulkOrder.CANCEL, kind.major(), false)
                : Requests.run(command, options, paths, request, 0, noWait ? null : server);
    }
}
