package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.rules.Reviewer;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark.Kind;

class PlannedMarksTest {
    private static final int USER = 1000;

    private final RecallFixture f;
    private @Nullable FileFacts afterCall;

    private interface Call {
        Set<Long> stageAndMark(List<StagedFile> files, List<AttributeChange> marks) throws FsException;
    }

    PlannedMarksTest(@TempDir Path directory) throws Exception {
        f = new RecallFixture(directory);
    }

    @SuppressWarnings("unchecked") // These are the types of the method's parameters.
    private RequestedRecalls agent(Call call) throws FsException {
        Volume volume = (Volume) Proxy.newProxyInstance(
                Volume.class.getClassLoader(), new Class<?>[] {Volume.class}, (_, method, arguments) -> {
                    try {
                        return method.getName().equals("stageAndMark")
                                ? call.stageAndMark(
                                        (List<StagedFile>) arguments[0], (List<AttributeChange>) arguments[1])
                                : method.invoke(f.volume, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        return new RequestedRecalls(TestContexts.queue(f.staging(volume)), () -> true);
    }

    private List<Long> requested(int count) throws Exception {
        List<Long> files = f.released(count, 100);
        review();
        f.request(USER, files);
        return files;
    }

    private void review() throws FsException {
        f.volume.sync();
        Reviewer reviewer =
                new Reviewer(f.volume, Objects.requireNonNull(f.staging.files().book()), f.staging.stores(), f.log);
        while (reviewer.step()) {
            f.volume.sync();
        }
    }

    @Test
    void nothingChangesAFileAfterTheCallThatStagesIt() throws Exception {
        f.run(() -> {
            long ino = requested(1).getFirst();
            f.storage.delay = _ -> f.pause(3);
            agent((files, marks) -> {
                        Set<Long> done = f.volume.stageAndMark(files, marks);
                        afterCall = f.facts(ino);
                        return done;
                    })
                    .round();
            review();

            assertThat(f.facts(ino)).isEqualTo(afterCall);
            assertThat(f.facts(ino).marks(Kind.ONLINE)).hasSize(1);
            assertThat(f.online(List.of(ino))).containsExactly(ino);
            assertThat(f.queued()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextPassRepeatsWhatACrashOfTheDaemonHasLost(boolean contentsSurvive) throws Exception {
        f.run(() -> {
            List<Long> inos = requested(3);
            AtomicBoolean crashed = new AtomicBoolean();
            RequestedRecalls agent = agent((files, marks) -> {
                if (crashed.getAndSet(true)) {
                    return f.volume.stageAndMark(files, marks);
                }
                return contentsSurvive
                        ? f.volume.stageAndMark(files, List.of())
                        : files.stream().map(StagedFile::ino).collect(Collectors.toSet());
            });
            agent.round();
            assertThat(f.queued()).isEqualTo(inos);

            agent.round();
            f.pause(1);
            agent.round();

            assertThat(f.online(inos)).isEqualTo(inos);
            assertThat(f.queued()).isEmpty();
        });
    }

    @Test
    void aSinglePassDoesNotRelyOnALaterOne() throws Exception {
        f.run(() -> {
            List<Long> inos = requested(3);
            Call losesWhatHasMarks =
                    (files, marks) -> marks.isEmpty() ? f.volume.stageAndMark(files, marks) : Set.copyOf(inos);
            assertThat(agent(losesWhatHasMarks).drain()).isTrue();
            assertThat(f.online(inos)).isEqualTo(inos);
        });
    }

    @Test
    void theReviewFindsNothingToChangeAfterACommandHasStaged() throws Exception {
        f.run(() -> {
            long ino = requested(1).getFirst();
            try (BulkStage stage = new BulkStage(f.staging.context(), false)) {
                stage.add(ino, null);
                assertThat(stage.finish()).isZero();
            }
            FileFacts staged = f.facts(ino);
            review();

            assertThat(f.facts(ino)).isEqualTo(staged);
            assertThat(f.online(List.of(ino))).containsExactly(ino);
        });
    }
}
