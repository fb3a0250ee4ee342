package org.scoutfs.archive.stores;

import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;

/** Where one store has some contents. */
public record Copy(ArchiveStore store, CopyLocation place) {}
