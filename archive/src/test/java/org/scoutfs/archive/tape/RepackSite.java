package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.library.Library;
import org.scoutfs.vfs.Vfs;

/** Runs jobs and commands on the first store of a {@link TapeFixture}, each as a new process. */
final class RepackSite {
    /** Pieces of one part, so that a file of 4 MiB and a byte has two. */
    static final Limits LIMITS = new Limits(4 * MIB, 4 * MIB, MIB, 64 * MIB, 8);

    final TapeFixture site;

    /** Gets the method and the name before each call of the warm place. */
    BiConsumer<String, Object> before = (_, _) -> {};

    boolean withVolume = true;

    /** That of the last job. */
    Library library;

    private long processes = 1000;

    RepackSite(TapeFixture site) {
        this.site = site;
    }

    /** @return its lines, and "ok" or "failed" */
    String job(String kind, String... arguments) throws Exception {
        ObjectStorage files = new DirectoryStorage(site.places.getFirst(), ++processes);
        InvocationHandler watched = (_, method, values) -> {
            before.accept(method.getName(), values == null ? "" : values[0]);
            try {
                return method.invoke(files, values);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        List<ArchiveStore> stores = site.stores();
        Class<?>[] types = {ObjectStorage.class};
        stores.set(
                0,
                ArchiveStore.open(
                        (ObjectStorage) Proxy.newProxyInstance(getClass().getClassLoader(), types, watched),
                        processes));
        List<String> lines = new ArrayList<>();
        try (Libraries libraries = new Libraries(stores, site.access(0), site.host, site.log::info)) {
            library = libraries.of(stores.getFirst());
            Staging staging = new Staging(TestContexts.of(site.volume, stores, site.host, site.log));
            JobContext job = new JobContext(
                    new JobSite(stores, libraries, site.host, withVolume ? staging : null, JobKinds.ALL, lines::add),
                    stores.getFirst(),
                    new JobRequest(kind, List.of(arguments), 0),
                    () -> false);
            JobKinds.ALL.get(kind).run(job);
            return String.join("\n", lines) + (job.problems() == 0 ? "\nok" : "\nfailed");
        }
    }

    /** While an agent runs. @throws IOException if it fails */
    void inAgent(String kind, String... arguments) throws Exception {
        List<ArchiveStore> stores = site.stores();
        site.await("the agent has the store", stores.getFirst()::isLocked);
        JobClient.Listener silent = new JobClient.Listener() {
            @Override
            public void line(JobReport.Line line) {}

            @Override
            public void progress(String text) {}

            @Override
            public void remark(String text) {}
        };
        try (Libraries none = new Libraries(stores, site.access(1), site.host, site.log::info)) {
            new JobClient(new JobSite(stores, none, site.host, null, Map.of(), _ -> {}), stores.getFirst(), silent)
                    .run(kind, List.of(arguments));
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "\n" + site.lines, e);
        }
    }

    ArchiveStore store() throws IOException {
        return site.stores().getFirst();
    }

    CartridgeRecord record(String barcode) throws IOException {
        return TapeStores.data(store()).cartridges().get(barcode);
    }

    List<TapePiece> pieces(long ino) throws Exception {
        return TapeStores.data(store()).pieces(site.origin(ino, 0));
    }

    List<String> barcodes(long ino) throws Exception {
        return pieces(ino).stream()
                .map(piece -> piece.address().barcode())
                .distinct()
                .toList();
    }

    /** A block in the middle of the first piece. */
    void damage(long ino) throws Exception {
        TapePiece piece = pieces(ino).getFirst();
        long offset = piece.address().offset() + piece.member().storedBytes() / 2;
        site.cartridges.get(piece.address().barcode()).damage(piece.archive().position() + offset / (64 << 10));
    }

    /** The objects below a folder of the warm place. */
    List<String> names(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        store().storage().forEach(folder, object -> names.add(object.name()));
        return names;
    }

    /** With an agent. They are released again. */
    void assertStaged(List<Long> inos) throws Exception {
        site.start(0);
        site.assertRight(inos);
        site.await("the requests end", () -> !site.hasRequests());
        site.stopAgents();
        site.release(inos);
    }

    void remove(String name, long ino) throws FsException {
        site.vfs.unlink(CALLER, Vfs.ROOT_INO, name.getBytes(UTF_8));
        site.vfs.forget(ino, 1);
    }

    /** Runs {@code prune --now} with a keep-past of 0, so that only the latest state is kept. */
    Prune.Result prune(boolean dryRun) throws Exception {
        return prune(new Prune.Options(0, 0, dryRun, true, false, false), 0);
    }

    /** @param laterSeconds by how much the clock of the command is ahead of the simulation */
    Prune.Result prune(Prune.Options options, long laterSeconds) throws Exception {
        stamp();
        keepPast(0);
        ArchiveContext context = context(laterSeconds);
        return TestUpkeep.prune(context, context.stores().all().getFirst(), options);
    }

    void keepPast(long seconds) throws Exception {
        ArchiveSettings.change(
                site.volume, site.host.clock(), now -> KeepPast.confirm(now.with(Setting.KEEP_PAST, seconds), 0));
        site.context().stores().writeSettings(site.volume, site.log);
    }

    /** Gives the objects that were written since the last call the time of the simulation, and lets that pass. */
    void stamp() throws Exception {
        long now = site.host.clock().wallTime().seconds();
        for (Path place : site.places) {
            try (Stream<Path> all = Files.walk(place)) {
                for (Path path : all.toList()) {
                    if (Files.getLastModifiedTime(path).to(TimeUnit.SECONDS) > now) {
                        Files.setLastModifiedTime(path, FileTime.from(now, TimeUnit.SECONDS));
                    }
                }
            }
        }
        site.pause(5);
    }

    /** Returns the context of a command that runs later. Simulating days would take too long. */
    ArchiveContext context(long laterSeconds) throws Exception {
        ArchiveContext present = site.context();
        HostClock clock = replacing(
                HostClock.class,
                site.host.clock(),
                "wallTime",
                () -> site.host.clock().wallTime().plusNanos(TimeUnit.SECONDS.toNanos(laterSeconds)));
        StoreSet stores = StoreSet.of(present.stores().all(), replacing(Host.class, site.host, "clock", () -> clock));
        stores.apply(present.stores().settings());
        return new ArchiveContext(site.volume, stores, site.log);
    }

    private static <T> T replacing(Class<T> type, T real, String name, Supplier<Object> answer) {
        InvocationHandler handler = (_, method, values) -> {
            try {
                return method.getName().equals(name) ? answer.get() : method.invoke(real, values);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
