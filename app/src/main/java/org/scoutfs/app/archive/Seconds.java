package org.scoutfs.app.archive;

import org.scoutfs.cli.value.TimeSpan;

/** A {@link TimeSpan} in an option of the archive commands. */
public final class Seconds extends TimeSpan {}
