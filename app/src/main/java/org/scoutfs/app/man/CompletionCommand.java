package org.scoutfs.app.man;

import java.util.Locale;
import java.util.concurrent.Callable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.PastedText;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;

/** {@code scoutfs completion}. */
@Command(
        name = "completion",
        description = "Print a script that completes commands and options in a shell.",
        footer = {
            "",
            "Examples:",
            "  source <(scoutfs completion bash)",
            "  scoutfs completion bash > /usr/share/bash-completion/completions/scoutfs",
            "  autoload -U +X bashcompinit && bashcompinit && source <(scoutfs completion zsh)"
        })
public final class CompletionCommand extends CommandWithHelp implements Callable<Integer> {
    /** Zsh reads the script of bash once its {@code bashcompinit} was loaded. */
    enum Shell {
        BASH,
        ZSH;

        /** In any case. */
        static final class Converter implements ITypeConverter<Shell> {
            @Override
            public Shell convert(String text) {
                return switch (PastedText.strip(text).toLowerCase(Locale.ROOT)) {
                    case "bash" -> BASH;
                    case "zsh" -> ZSH;
                    default -> throw new BadValue("unknown shell: '" + text + "'", "bash or zsh");
                };
            }
        }
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SHELL",
            defaultValue = "BASH",
            converter = Shell.Converter.class,
            description = "bash (default) or zsh.")
    @SuppressWarnings({"NullAway.Init", "UnusedVariable"}) // checked by picocli; the script is the same
    private Shell shell;

    @Override
    public Integer call() {
        CommandLine root = commandLine().getCommandSpec().root().commandLine();
        out().print(AutoComplete.bash(root.getCommandName(), root));
        out().flush();
        return 0;
    }
}
