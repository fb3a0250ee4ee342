package org.scoutfs.app.requestfiles;

import picocli.CommandLine;

/** The top command, for those that run other commands in their own process. */
public interface CommandLines {
    /** Returns a new parser for a command line that begins with these words. */
    CommandLine parserFor(String... words);
}
