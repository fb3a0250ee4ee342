package org.scoutfs.app.control;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Credentials;

/** A file or directory of the control tree. Told apart by identity; methods may be called by any thread. */
sealed interface ControlNode {
    /** Makes a file's contents: a text or a number. */
    @FunctionalInterface
    interface Source {
        Object now() throws FsException;
    }

    /** Takes what one write call wrote. */
    @FunctionalInterface
    interface Sink {
        /** @throws FsException what the writer gets: EINVAL, ERANGE, ... */
        void accept(String text) throws FsException;
    }

    /** @param now names and what they name at this moment */
    record Directory(Supplier<Map<String, ControlNode>> now) implements ControlNode {
        Map<String, ControlNode> children() {
            return now.get();
        }
    }

    /** @param sink null if nothing may be written, whatever the permissions are */
    record File(int permissions, Source source, @Nullable Sink sink) implements ControlNode {
        String text() throws FsException {
            return source.now().toString();
        }

        boolean isWritable() {
            return sink != null;
        }

        /** EACCES if nothing may be written. */
        void write(String text) throws FsException {
            if (sink == null) {
                throw new FsException(Errno.EACCES);
            }
            sink.accept(text);
        }
    }

    /** Makes a file's contents for one caller. */
    @FunctionalInterface
    interface PersonalSource {
        String now(Credentials who) throws FsException;
    }

    /** A file to read only, whose contents are made for the caller that opens it. They may be large. */
    record Personal(PersonalSource source) implements ControlNode {}

    /** A file to read only. */
    static File file(Source source) {
        return new File(0444, source, null);
    }

    /** The same, whose contents end with a line end. */
    static File line(Source source) {
        return file(() -> source.now() + "\n");
    }

    /** For root alone. */
    static File secret(Source source) {
        return new File(0400, source, null);
    }

    static File writable(Source source, Sink sink) {
        return new File(0644, source, sink);
    }

    /** Shown as writable, as the reference does, but opening it for writing fails with EACCES. */
    static File shownWritable(Source source) {
        return new File(0644, source, null);
    }

    static Directory directory(Map<String, ControlNode> children) {
        // in the order given
        Map<String, ControlNode> fixed = new LinkedHashMap<>(children);
        return new Directory(() -> fixed);
    }
}
