package org.scoutfs.archive.stores;

import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Place;

/** Where one store has some contents. */
public record Copy(ArchiveStore store, Place place) {}
