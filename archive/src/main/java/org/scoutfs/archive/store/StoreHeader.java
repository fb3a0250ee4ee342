package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.common.value.PastedText;

/**
 * The header of a store: the object {@code store}, which has one line. An unknown store version is refused, even by a
 * running agent, which reads the header again before it treats anything as damaged.
 *
 * @param version the store version
 * @param kind how the contents are arranged. Below version 8, the version tells that
 * @param id the random id of the store, by which the records of files refer to it
 * @param fsid the volume that owns the store
 * @param readers other volumes that may stage files from the store, the latest last
 * @param packs whether small files are stored together in packs
 * @param contents the separate place of the file contents, in the form of {@code --store}; empty if there is none
 * @param key the public key of an encrypted store; else empty
 */
record StoreHeader(
        int version, Kind kind, long id, long fsid, List<Long> readers, boolean packs, String contents, String key) {
    /** How a store arranges its contents. The header's word {@code layout} has the name. */
    enum Kind {
        /** The attribute of the records does not have the id of the store, and the first records have no address. */
        FILES,

        /** The record of a file says where its copy is: {@link PackedLayout}. */
        OBJECTS,

        TAPE
    }

    /** The most other volumes that may read this store. */
    static final int MAX_READERS = 16;

    static final String NAME = "store";

    /** The first version whose header has the word {@code layout}. */
    private static final int LAYOUT_VERSION = 8;

    private static final Pattern LINE = Pattern.compile(
            "scoutfs-archive (\\d{1,9}) (?:id=([0-9a-f]{16}) fsid=([0-9a-f]{16}))?(?: readers=([0-9a-f,]+))?"
                    + "( packs=no)?(?: contents=((?:[\\w.*+-]|%[0-9a-f]{2})++))?(?: key=(age1[0-9a-z]{58}))?"
                    + "(?: layout=(files|objects|tape))?.*",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    StoreHeader {
        readers = List.copyOf(readers);
    }

    /** Returns the line that is stored. */
    String text() {
        HexFormat hex = HexFormat.of();
        return "scoutfs-archive " + version + " id=" + hex.toHexDigits(id) + " fsid=" + hex.toHexDigits(fsid)
                + (readers.isEmpty()
                        ? ""
                        : readers.stream().map(hex::toHexDigits).collect(Collectors.joining(",", " readers=", "")))
                + (version > 3 && !packs ? " packs=no" : "")
                + (contents.isEmpty() ? "" : " contents=" + URLEncoder.encode(contents, UTF_8))
                + (key.isEmpty() ? "" : " key=" + key)
                + (version < LAYOUT_VERSION ? "" : " layout=" + kind.name().toLowerCase(Locale.ROOT))
                + "\n";
    }

    void write(ObjectStorage storage) throws IOException {
        storage.put(NAME, text().getBytes(US_ASCII));
    }

    /**
     * Returns the storage through which the store's objects are read and written. Throws if that needs a key which is
     * missing.
     */
    ObjectStorage objectsIn(ObjectStorage storage, Keyring keys) throws IOException {
        return key.isEmpty()
                ? storage
                : new EncryptedStorage(storage, keys.find(key, StorageKinds.withoutOptions(storage.location())), id);
    }

    boolean isOfSameStore(StoreHeader other) {
        return id == other.id && key.equals(other.key);
    }

    StoreHeader raised() {
        return new StoreHeader(ArchiveStore.VERSION, kind, id, fsid, readers, packs, contents, key);
    }

    StoreHeader withOwner(long owner) {
        List<Long> others = readers.stream().filter(reader -> reader != owner).toList();
        return new StoreHeader(version, kind, id, owner, others, packs, contents, key);
    }

    StoreHeader withReader(long reader) {
        List<Long> all = new ArrayList<>(readers);
        all.remove(reader);
        all.add(reader);
        return new StoreHeader(
                version,
                kind,
                id,
                fsid,
                all.subList(Math.max(0, all.size() - MAX_READERS), all.size()),
                packs,
                contents,
                key);
    }

    /**
     * Returns the name of an empty object among the contents, which contains the store's id. Its presence shows that a
     * place holds this store's contents, without reading any object.
     */
    String contentsIdObject() {
        return LargeName.PREFIX + "store-" + HexFormat.of().toHexDigits(id);
    }

    static StoreHeader read(ObjectStorage storage) throws IOException {
        String text;
        try {
            text = PastedText.strip(PastedText.decode(storage.get(NAME)));
        } catch (NoSuchFileException e) {
            String recovery = storage.recoveryAdvice();
            throw new IOException(
                    storage.location()
                            + " is not an archive store, or the store is not mounted there: it has no file 'store'"
                            + " ("
                            + (recovery.isEmpty()
                                    ? "mount it; if only that file is lost, 'scoutfs archive verify --all --repair'"
                                            + " writes it again; 'scoutfs archive store add' makes a new one"
                                    : recovery)
                            + ")",
                    e);
        } catch (AccessDeniedException e) {
            throw StoreAccess.refused(storage.location(), e);
        } catch (ObjectException e) {
            // If the header cannot be read, the whole store is down.
            throw new IOException(storage.location() + ": " + e.getMessage(), e);
        }
        return parse(text, Storages.where(storage.location(), NAME), storage::recoveryAdvice);
    }

    static StoreHeader parse(String text, String where) throws IOException {
        return parse(text, where, () -> "");
    }

    private static StoreHeader parse(String text, String where, Supplier<String> recoveryAdvice) throws IOException {
        String unknown = where + " is not the header of a store that this version of ScoutFS knows";
        Matcher m = LINE.matcher(text);
        int version = m.matches() ? Integer.parseInt(m.group(1)) : -1;
        if (version > ArchiveStore.VERSION) {
            throw new IOException(unknown + ": it is of version " + version + ", use a newer scoutfs");
        }
        // The layout comes last, so a damaged key cannot pass for none. Version 7 is the one that has a key without it.
        if (version < 1
                || m.group(2) == null
                || (version >= LAYOUT_VERSION ? m.group(8) == null : version == 7 != (m.group(7) != null))) {
            String recovery = recoveryAdvice.get();
            String empty =
                    text.isBlank() ? ": it is empty, and 'scoutfs archive verify --all --repair' writes it again" : "";
            throw new IOException(unknown + empty + (recovery.isEmpty() ? "" : " (" + recovery + ")"));
        }
        return new StoreHeader(
                version,
                switch (version) {
                    case 1, 2 -> Kind.FILES;
                    case 5 -> Kind.TAPE;
                    case 3, 4, 6, 7 -> Kind.OBJECTS;
                    default -> Kind.valueOf(m.group(8).toUpperCase(Locale.ROOT));
                },
                Long.parseUnsignedLong(m.group(2), 16),
                Long.parseUnsignedLong(m.group(3), 16),
                m.group(4) == null
                        ? List.of()
                        : Arrays.stream(m.group(4).split(",", -1))
                                .filter(word -> word.length() == 16)
                                .map(HexFormat::fromHexDigitsToLong)
                                .toList(),
                version >= 3 && m.group(5) == null,
                m.group(6) == null ? "" : URLDecoder.decode(m.group(6), UTF_8),
                m.group(7) == null ? "" : m.group(7).toLowerCase(Locale.ROOT));
    }
}
