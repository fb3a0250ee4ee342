package org.scoutfs.app.archive;

import java.util.List;
import java.util.Locale;
import org.scoutfs.archive.agent.Explainer;
import org.scoutfs.archive.agent.Explanation;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive explain}: shows the rule of a file, and what the agent does with it next. */
@Command(
        name = "explain",
        description = {
            "Show which rule applies to a file, what the agent does with the file next, and when.",
            "Any user can ask about a file that they may read. An archive agent must run on this" + " host."
        },
        footer = {"", "Example:", "  scoutfs archive explain /mnt/volume/a/file"})
final class ExplainCommand extends ListingCommand {

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "Name files on a mount.")
    private List<String> files = List.of();

    @Override
    protected void list(Output out) throws FsException {
        int failed = 0;
        Errno errno = Errno.EIO;
        try (Host host = Host.system()) {
            AgentQuestions agent = new AgentQuestions(host.clock());
            for (int i = 0; i < files.size(); i++) {
                String path = files.get(i);
                try (IoctlFile file = IoctlFile.open(path, OpenFlags.O_RDONLY | OpenFlags.O_NONBLOCK)) {
                    Explanation explanation = Explanation.decode(agent.ask(file, Explainer.KIND, new byte[0]));
                    out.decoration(i > failed ? "\n" : "");
                    out.row(new Line(path, explanation));
                } catch (FsException e) {
                    if (files.size() == 1 || e.errno() == Errno.ENXIO) {
                        throw e;
                    }
                    failed++;
                    errno = e.errno();
                    remark(path + ": " + Failures.reason(e));
                }
            }
        }
        if (failed > 0) {
            throw new FsException(errno, Counted.of(failed, "file is", "files are") + " not explained");
        }
    }

    private record Line(String path, Explanation explanation) implements Row {
        @Override
        public String text() {
            NamedValues values = new NamedValues(NamedValues.Style.COLON)
                    .text("file", ShownText.of(path))
                    .text("rule", ShownText.of(explanation.rule()))
                    .text(
                            "copies",
                            explanation.copies()
                                    + (explanation.copies() > explanation.wanted()
                                            ? ""
                                            : " of " + explanation.wanted()))
                    .text("next", ShownText.of(explanation.text()));
            return (explanation.whenSeconds() == 0
                            ? values
                            : values.text("when", LogRow.time(explanation.whenSeconds())))
                    .text();
        }

        @Override
        public void fields(FieldSink to) {
            to.text("path", path);
            to.text("rule", explanation.rule());
            to.unsigned("copies", explanation.copies());
            to.unsigned("copies_wanted", explanation.wanted());
            to.text("next", explanation.next().name().toLowerCase(Locale.ROOT));
            if (explanation.whenSeconds() != 0) {
                to.signed("when", explanation.whenSeconds());
            }
            to.text("text", explanation.text());
        }
    }
}
