package org.scoutfs.app.requestfiles;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.EmptyWords;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;
import picocli.CommandLine;

/**
 * Answers one request, in a process of its owner. So the kernel checks each step, and a link or a name that somebody
 * swaps in leads only where the owner may go.
 */
final class RequestFile {
    static final int MAX_BYTES = 1 << 20;

    /** A copy that keeps times, or a restore, gives a file that is older than its arrival. */
    private static final long MAX_AGE_SECONDS = 600;

    /**
     * A last line without an end may be cut off, and then name a directory in place of a file. Notepad leaves one, too.
     */
    private static final Duration OPEN_LINE_PAUSE = Duration.ofSeconds(10);

    private static final int WRITABLE_BY_OTHERS = 0022;

    /** Notepad appends .txt, even to a name that has it, and TextEdit appends .rtf. */
    private static final Pattern NAME = Pattern.compile("(?is)(.+)\\.request(?:\\.txt|\\.rtf){0,2}");

    private RequestFile() {}

    /** Returns the name without its ending; null if it is not that of a request. */
    static @Nullable String stem(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches() ? matcher.group(1) : null;
    }

    static int ownUid() throws IOException {
        return ProcessFiles.uid(ProcessFiles.SELF);
    }

    /** @param early the request was there before the service started */
    static void answer(Path folder, Path name, boolean early, CommandLines commands)
            throws FsException, IOException, InterruptedException {
        Path request = folder.resolve(name);
        String stem = stem(NameText.of(name));
        try (IoctlFile file = IoctlFile.open(
                NameText.of(request), OpenFlags.O_RDONLY | OpenFlags.O_NOFOLLOW | OpenFlags.O_NONBLOCK)) {
            FileCalls.Stat stat = FileCalls.stat(file);
            if (stem == null || !stat.isRegular() || stat.uid() != ownUid()) {
                throw new FsException(Errno.EINVAL, "it is no request of this user");
            }
            Path opened = file.inProc().toPath();
            int links = (Integer) Files.getAttribute(opened, "unix:nlink");
            String refusal = refusal(stat, links, early);
            String text = refusal.isEmpty() ? PastedText.decode(LimitedInput.read(opened, MAX_BYTES)) : "";
            if (refusal.isEmpty() && !text.endsWith("\n")) {
                Thread.sleep(OPEN_LINE_PAUSE);
            }
            List<RequestLines.Call> calls = List.of();
            try {
                calls = refusal.isEmpty() ? RequestLines.parse(text) : calls;
            } catch (FsException e) {
                refusal = String.valueOf(e.getMessage());
            }
            String firstLine = refusal.isEmpty()
                    ? "If the last line does not say what was done, the request still runs, or it was stopped.\n"
                    : "Nothing was done: " + refusal + ".";
            // A refused request stays, so that its owner can correct it. A hard link does not: it would run as soon as
            // somebody removed its other name.
            boolean remove = refusal.isEmpty() || links != 1;
            try (AnswerFile answer = take(folder, request, file, stat, stem, firstLine, remove)) {
                if (answer != null && refusal.isEmpty()) {
                    run(calls, text.endsWith("\n"), answer, commands);
                }
            }
        }
    }

    /**
     * Makes the answer, and only then removes the request. Of the services of several hosts, the one that creates the
     * claim does that.
     *
     * @param remove false if the request is to stay in the folder
     * @return null if the request is gone or has changed. The service starts it again when it has stopped changing
     */
    private static @Nullable AnswerFile take(
            Path folder,
            Path request,
            IoctlFile file,
            FileCalls.Stat read,
            String stem,
            String firstLine,
            boolean remove)
            throws FsException, IOException {
        Path claim = folder.resolve(".claim-" + read.ino() + "-" + read.ctime().seconds() + "."
                + read.ctime().nanos());
        try {
            Files.createFile(claim);
        } catch (FileAlreadyExistsException e) {
            throw new FsException(
                    Errno.EEXIST, "another service has claimed the request. If no answer comes, save it again", e);
        }
        try {
            if (!isUnchanged(request, file, read)) {
                return null;
            }
            AnswerFile answer = new AnswerFile(folder, stem, firstLine);
            // The write may have waited for space, and the user may have saved another request meanwhile.
            if (remove && isUnchanged(request, file, read)) {
                Files.deleteIfExists(request);
            }
            return answer;
        } finally {
            Files.deleteIfExists(claim);
        }
    }

    private static boolean isUnchanged(Path request, IoctlFile file, FileCalls.Stat read)
            throws FsException, IOException {
        try {
            return Files.getAttribute(request, "unix:ino", LinkOption.NOFOLLOW_LINKS)
                            .equals(read.ino())
                    && FileCalls.stat(file).equals(read);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Returns why a request does nothing; empty if it is good. */
    private static String refusal(FileCalls.Stat file, int links, boolean early) {
        if (links != 1) {
            return "the request had a second name";
        }
        if ((file.mode() & WRITABLE_BY_OTHERS) != 0) {
            return "other users could change the request. Save it so that only you may write it";
        }
        if (early) {
            return "the request was there before the service started. Save it again";
        }
        if (Math.abs((double) file.ctime().seconds() - file.mtime().seconds()) > MAX_AGE_SECONDS) {
            return "the request was written more than ten minutes before it arrived, so it may come from a copy or a"
                    + " restore. Open it and save it again";
        }
        return file.size() > MAX_BYTES
                ? "the request has more than 1 MiB. Name directories, or make several requests"
                : "";
    }

    private static void run(
            List<RequestLines.Call> calls, boolean hasLineEnd, AnswerFile answer, CommandLines commands) {
        int failed = 0;
        for (RequestLines.Call call : calls) {
            answer.line("> " + call.shown());
            CommandLine parser = commands.parserFor(call.words());
            parser.setOut(answer.writer()).setErr(answer.writer());
            failed += EmptyWords.execute(parser, call.words()) == 0 ? 0 : 1;
            answer.line("");
        }
        if (!hasLineEnd) {
            answer.line("The last line had no line end. Check above that its path is the one that you meant.");
        }
        answer.line(failed == 0 ? "Done." : "Not everything was done: see above.");
    }
}
