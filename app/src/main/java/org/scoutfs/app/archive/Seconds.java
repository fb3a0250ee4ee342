package org.scoutfs.app.archive;

import org.scoutfs.common.TimeSpan;

/** A {@link TimeSpan} in an option of the archive commands. */
public final class Seconds extends TimeSpan {}
