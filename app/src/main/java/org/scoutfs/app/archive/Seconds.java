package org.scoutfs.app.archive;

import org.scoutfs.common.value.TimeSpan;

/** Converts a {@link TimeSpan} in an option of the archive commands to seconds. */
public final class Seconds extends TimeSpan {}
