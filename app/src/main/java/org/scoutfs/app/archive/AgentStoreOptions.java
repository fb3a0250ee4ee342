package org.scoutfs.app.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Stack;
import org.scoutfs.common.command.Parsers;
import picocli.CommandLine;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Parses the rest of a command line as options of {@code scoutfs archive run}, and keeps only the {@link StoreOptions}.
 * A timer can thus reuse the options of the agent's service, instead of a second list of stores that could be
 * incomplete.
 */
final class AgentStoreOptions implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> rest, ArgSpec option, CommandSpec command) {
        CommandLine run = Parsers.of(new RunCommand()).setOverwrittenOptionsAllowed(true);
        try {
            run.parseArgs(rest.reversed().toArray(String[]::new));
        } catch (ParameterException e) {
            throw new ParameterException(command.commandLine(), "after --agent-options: " + e.getMessage(), e);
        }
        CommandSpec target =
                Objects.requireNonNull(run.getCommandSpec().mixins().get("target"));
        List<String> kept = new ArrayList<>();
        for (OptionSpec store :
                Objects.requireNonNull(target.mixins().get("stores")).options()) {
            store.originalStringValues()
                    .forEach(value ->
                            kept.add(store.longestName() + (store.arity().max() == 0 ? "" : "=" + value)));
        }
        rest.clear();
        rest.addAll(kept.reversed());
    }
}
