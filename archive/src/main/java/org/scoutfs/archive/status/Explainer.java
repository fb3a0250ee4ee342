package org.scoutfs.archive.status;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.scoutfs.archive.ask.Answerer;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.rules.AgentDefaults;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.ioctl.Asker;

/** Answers {@code scoutfs archive explain} with an {@link Explanation} of the file on which it is asked. */
public final class Explainer implements Answerer {
    public static final String KIND = "explain";

    private final Volume volume;
    private final List<ArchiveStore> stores;
    private final Predicate<ArchiveStore> isDown;
    private final AgentDefaults own;
    private final HostClock clock;
    private final AgentLog log;

    /** @param own the options of this agent, which count if the one that releases has noted none */
    public Explainer(
            Volume volume,
            List<ArchiveStore> stores,
            Predicate<ArchiveStore> isDown,
            AgentDefaults own,
            HostClock clock,
            AgentLog log) {
        this.volume = volume;
        this.stores = List.copyOf(stores);
        this.isDown = isDown;
        this.own = own;
        this.clock = clock;
        this.log = log;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public byte[] answer(Asker asker, byte[] question) throws FsException {
        RuleBook book = RuleBook.of(volume, log);
        if (book == null) {
            throw new Refusal(Errno.EOPNOTSUPP, "rules need format version 2: change-format-version");
        }
        RuledFile file = book.find(asker.ino());
        if (file == null) {
            throw new Refusal(Errno.ENOENT, "it was removed");
        }
        if (!file.state().regular()) {
            throw new Refusal(Errno.EISDIR, "rules hold for regular files: name one");
        }
        AgentDefaults defaults = Objects.requireNonNullElse(AgentDefaults.read(volume), own);
        Obstacles obstacles = Obstacles.of(volume, file.facts(), stores, isDown);
        long now = clock.wallTime().seconds();
        Explanation plain = Explanation.of(file, stores, obstacles, defaults, now);
        boolean held = !obstacles.down().isEmpty() || !obstacles.damaged().isEmpty();
        try {
            return (held ? plain : new TapeOutlook(file, plain, now).explain(stores))
                    .withCartridges(obstacles)
                    .encode();
        } catch (IOException e) {
            return plain.withCartridges(obstacles).encode();
        }
    }
}
