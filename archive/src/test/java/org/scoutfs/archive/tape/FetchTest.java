package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.tape.TapeFixture.SMALL;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.past.StoredBytes;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.sim.Timing;

/** Reading a file of the catalog from tape, as {@code undelete} and {@code rollback} do. */
class FetchTest {
    @TempDir
    private Path directory;

    private TapeFixture site;

    /** The sum of a file, why it has failed, or null while it is awaited. */
    private String attempt(long ino) throws Exception {
        List<ArchiveStore> stores = site.stores();
        Catalog catalog = new Catalog(stores.getFirst().storage());
        CatalogInode inode = catalog.lookup(catalog.latest()).inode(ino);
        byte[] bytes = new byte[(int) inode.item().size()];
        StoreSet set = StoreSet.of(stores, site.host);
        try (StoredBytes stored = new StoredBytes(set, new ContentsChoice(set).exact(ino, inode))) {
            for (long at = stored.nextData(0); at < bytes.length; ) {
                at = stored.nextData(
                        at + stored.read(at, MemorySegment.ofArray(bytes).asSlice(at)));
            }
            return HexFormat.of().formatHex(Digests.sha256().digest(bytes));
        } catch (ColdObjectException e) {
            return null;
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    private String sum(long ino) throws Exception {
        return ArchiveRecord.of(site.facts(ino), site.stores().getFirst()).sha256();
    }

    @Test
    void aCopyComesOrFailsWithItsReason() throws Exception {
        site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 2, 2 * MIB, new Limits(4 * MIB, 4 * MIB, 4 * MIB, SMALL.batchBytes(), 8));
            long damaged = site.create("damaged", 200_000);
            long sparse = site.create("sparse", 10);
            site.write(sparse, 8 * MIB, 5);
            site.archive();
            TapePiece piece = TapeStores.data(site.stores().getFirst())
                    .pieces(site.origin(damaged, 0))
                    .getFirst();
            site.cartridges.get("A0").damage(piece.archive().position() + 2);
            assertThat(attempt(sparse)).contains("no agent", "start it on " + TapeFixture.TAPE_HOST);

            assertThat(site.library.remove(site.cartridges.get("A1"))).isTrue();
            site.start(0);
            site.await("the lock", site.stores().getFirst()::isLocked);
            site.await("an answer", () -> attempt(sparse) != null && attempt(damaged) != null);
            assertThat(attempt(damaged)).contains("could not be read from tape");
            assertThat(attempt(sparse)).contains("A1, which is not in the library");

            site.library.insert(site.cartridges.get("A1"));
            site.await("the copy", () -> sum(sparse).equals(attempt(sparse)));
        });
    }
}
