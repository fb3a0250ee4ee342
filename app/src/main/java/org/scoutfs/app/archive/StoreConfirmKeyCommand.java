package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.AgeKey;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store confirm-key}: checks a second copy of a store's key, which allows releases. */
@Command(
        name = "confirm-key",
        description = {
            "Show that the key of an encrypted store has a second copy.",
            "Nobody can read the store without its key. So no file that needs the store is released, and no store is"
                    + " retired into it, before you have shown a copy that survives the loss of all hosts. The command"
                    + " saves only that you did. Repeat it to test the copy."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive store confirm-key -p /mnt/volume far /media/stick/far.key",
            "  ssh vault cat far.key | scoutfs archive store confirm-key -p /mnt/volume far -"
        })
final class StoreConfirmKeyCommand extends VolumeStoresCommand {
    @Parameters(index = "0", paramLabel = "STORE", description = "The name of the store, or its directory or bucket.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description =
                    "The copy, on a medium that you keep away from the hosts. With - it is read from standard input,"
                            + " where you can type it from paper and end with Ctrl-D.")
    private String file = "";

    @Override
    void run(VolumeStores stores, Host host, AgentLog log) throws FsException, IOException {
        Path copy = NameText.path(file.equals("-") ? "/dev/stdin" : file);
        KnownStore store = stores.find(name);
        String wanted = store.key().publicKey();
        if (wanted.isEmpty()) {
            throw new FsException(
                    Errno.EINVAL,
                    "the volume knows no key of the store " + store.shown(),
                    new Advice("only a store from 'scoutfs archive store add --key' has one"));
        }
        if (Keyring.read(copy).stream().map(AgeKey::publicKey).noneMatch(wanted::equals)) {
            throw new FsException(
                    Errno.EINVAL,
                    "that is not the key of the store " + store.shown(),
                    new Advice("its public key is " + wanted));
        }
        KeyFiles.requireApart(copy, NameText.path(mount.get()), store);
        stores.change(present ->
                present.with(Objects.requireNonNull(present.store(store.id())).withKey(new KnownKey(wanted, true))));
        log.plain("that is the key of the store " + store.name()
                + ", so files can be released; keep the copy away from the hosts");
    }
}
