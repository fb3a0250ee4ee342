package org.scoutfs.archive.past;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.upkeep.Retirement;
import org.scoutfs.archive.volume.Answerer;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.Vfs;

/** Users see the past that an heir keeps for a retired store. */
class InheritedPastTest {
    private static final Asker ROOT = new Asker(0, 0, Set.of(), true, 1, List.of(), Set.of(), List.of());

    @Test
    void deletedListsEachFileOfBeforeAndAfterARetirementOnce(@TempDir Path directory) throws Exception {
        try (StoresFixture f = new StoresFixture(directory)) {
            RuledVolume v = f.v;
            f.run(() -> {
                f.add(A);
                f.start();
                long before = v.create("/before", 100);
                long after = v.create("/after", 100);
                v.awaitCopies(after, A);
                f.awaitState(A);
                remove(v, "/before", before);
                f.awaitState(A);
                f.add(B);
                v.awaitCopies(after, A, B);
                f.awaitState(B);
                ArchiveContext both = f.context();
                new Retirement(both, both.stores().store(A), both.stores().store(B)).run();
                remove(v, "/after", after);
                f.awaitState(B);

                assertThat(deleted(HistoryAnswers.of(
                                new ArchiveContext(v.volume, f.context().stores(), v.log))))
                        .containsExactlyInAnyOrder("after", "before");
            });
        }
    }

    private static void remove(RuledVolume v, String path, long ino) throws Exception {
        v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name(path));
        v.vfs.forget(ino, 1);
    }

    private static List<String> deleted(List<Answerer> answerers) throws Exception {
        HistoryQuestions agent = new HistoryQuestions((kind, question) -> answerers.stream()
                .filter(answerer -> answerer.kind().equals(kind))
                .findFirst()
                .orElseThrow()
                .answer(ROOT, question));
        List<String> names = new ArrayList<>();
        List<Long> from = List.of();
        do {
            HistoryQuestions.DeletedPage page = agent.deleted(List.of(), 0, from);
            page.files().forEach(file -> names.add(NameText.decode(file.names().getLast())));
            from = page.next();
        } while (!from.isEmpty());
        return names;
    }
}
