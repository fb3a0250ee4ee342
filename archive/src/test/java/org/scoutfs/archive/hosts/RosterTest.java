package org.scoutfs.archive.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.hosts.RosterSite.A;
import static org.scoutfs.archive.hosts.RosterSite.B;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.Setting;

/** Roles and stores among the agents of two hosts. All times are simulated ones. */
@Tag("slow")
@ParameterizedClass(name = "buckets: {0}")
@ValueSource(booleans = {false, true})
class RosterTest {
    private final boolean buckets;
    private RosterSite site;
    private RuledVolume v;
    private RosterSite.Machine first;
    private RosterSite.Machine second;

    RosterTest(boolean buckets) {
        this.buckets = buckets;
    }

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        site = new RosterSite(directory, buckets);
        v = site.v;
        first = site.first;
        second = site.second;
    }

    @AfterEach
    void close() {
        System.out.println("first:\n" + first.said() + "second:\n" + second.said());
        site.close();
    }

    @Test
    void rolesPassOnWithinTenSecondsAfterAKill() throws Exception {
        site.run(() -> {
            site.startBoth();
            assertThat(second.said()).doesNotContain("this agent");
            long killed = v.now();

            first.kill();

            secondTakesOver(killed + 10);
        });
    }

    @Test
    void rolesPassOnWithinTenSecondsAfterFencing() throws Exception {
        site.run(() -> {
            site.startBoth();

            first.frozen = true;
            first.node.die();
            v.await("the fencing", () -> !v.cluster.fenced.isEmpty());

            secondTakesOver(v.now() + 10);
        });
    }

    private void secondTakesOver(long bySeconds) throws Exception {
        v.await("the second agent works", second::hasAllRoles);
        assertThat(v.now()).isLessThan(bySeconds);
        assertThat(second.said()).doesNotContain("has not answered");
        site.releaseEverything();
        long file = site.archived("/f");
        v.awaitReleased(file);
        second.read(file);
    }

    @Test
    void aFrozenHolderIsRemovedAndChangesNothingWhenItWakes() throws Exception {
        site.run(() -> {
            site.startBoth();
            first.afterUpload = step -> first.frozen |= step.equals("finish");
            long file = v.create("/f", 5000);
            v.await("the first agent freezes", () -> first.frozen);
            v.pause(30);
            assertThat(second.said()).doesNotContain("this agent");

            v.await("the second agent works", second::hasAllRoles);
            assertThat(second.said()).contains("has not answered for a minute");
            v.awaitCopies(file, A, B);
            long later = site.archived("/later");
            List<ArchiveRecord> records = ArchiveRecord.copies(v.facts(file));
            first.written.clear();
            first.frozen = false;
            v.pause(120);

            assertThat(first.written).noneMatch(name -> name.matches(".*(position|history|catalog|expected|lock).*"));
            assertThat(ArchiveRecord.copies(v.facts(file))).isEqualTo(records);
            assertThat(second.said()).doesNotContain("no longer", "has lost", "new history");
            assertThat(ArchiveProgress.of(first.context().stores().store(A), v.clock())
                            .troubles())
                    .isEmpty();
            assertThat(second.release(later)).isEqualTo(Releaser.Outcome.RELEASED);
        });
    }

    @Test
    void aHostThatLacksOneStoreStopsNoRelease() throws Exception {
        site.run(() -> {
            first.sees(Path.of("absent"));
            first.start();
            v.await("the first agent releases", () -> first.said().contains("this agent releases"));
            second.start();
            site.releaseEverything();

            long file = site.archived("/f");

            v.awaitReleased(file);
            assertThat(site.roster().problems(A, "A"))
                    .singleElement()
                    .asString()
                    .contains("on first", "cannot be used");
        });
    }

    /** Returns a file that is in both stores, at a time when the second host has a clone of A. */
    private long cloneOnTheSecondHost() throws Exception {
        site.startBoth();
        long file = site.archived("/f");
        second.sees(site.copy());
        site.archived("/later");
        v.await("the dispute", () -> site.roster().clones(A).contains("second"));
        site.releaseEverything();
        return file;
    }

    private void nothingIsReleasedOrDeleted(long file) throws Exception {
        v.pause(150);
        assertThat(v.online(file)).isPositive();
        assertThat(first.release(file)).isEqualTo(Releaser.Outcome.STORE_DOWN);
        assertThat(second.release(file)).isEqualTo(Releaser.Outcome.STORE_DOWN);
        assertThatThrownBy(first::prune).hasMessageContaining("on second, the store");
        assertThatThrownBy(second::prune).hasMessageContaining("lacks what was last written");
    }

    @Test
    void aCloneStopsReleasesAndDeletesUntilItsHostSeesTheStore() throws Exception {
        site.run(() -> {
            long file = cloneOnTheSecondHost();
            nothingIsReleasedOrDeleted(file);

            second.seesTheStore();

            v.awaitReleased(file);
            first.prune();
            second.read(file);
        });
    }

    @Test
    void aCloneWhoseAgentHasEndedStopsThemUntilTheStoreIsAccepted() throws Exception {
        site.run(() -> {
            long file = cloneOnTheSecondHost();
            second.stop();
            nothingIsReleasedOrDeleted(file);

            first.accept();

            v.awaitReleased(file);
            first.prune();
            first.read(file);
        });
    }

    @Test
    void aCloneThatComesJustAfterTheCheckGetsNoStamp() throws Exception {
        site.run(() -> {
            first.stamp();
            Path clone = site.copy();
            first.stamp();
            second.seenAtNextListing = clone;

            assertThatThrownBy(second::stamp).isInstanceOf(IOException.class);

            assertThat(second.written).isEmpty();
            first.stamp();
        });
    }

    @Test
    void aReadOnlyReplicaStopsNothingAndIsNeverTrusted() throws Exception {
        site.run(() -> {
            first.start();
            long file = site.archived("/f");
            second.sees(site.copy());
            second.readOnly = true;
            long later = site.archived("/later");
            v.pause(120);
            second.start();
            v.pause(30);

            assertThat(site.roster().problems(A, "A"))
                    .singleElement()
                    .asString()
                    .contains("on second", "lacks");
            assertThat(first.release(later)).isEqualTo(Releaser.Outcome.RELEASED);
            first.prune();

            first.stop();
            site.releaseEverything();
            v.pause(150);
            assertThat(second.release(file)).isEqualTo(Releaser.Outcome.STORE_DOWN);
            assertThat(v.online(file)).isPositive();
            assertThat(site.roster().claiming(Role.archiving(A))).isEmpty();
        });
    }

    @Test
    void aStoreThatRefusesWritesStopsNoReleaseOfWhatItHolds() throws Exception {
        site.run(() -> {
            first.start();
            long before = site.archived("/before");
            long file = site.archived("/f");
            first.readOnly = true;
            second.readOnly = true;
            long lacking = v.create("/lacking", 5000);
            v.pause(120);
            assertThat(site.roster().problems(A, "A"))
                    .singleElement()
                    .asString()
                    .contains("refuses writes");
            assertThat(first.release(before)).isEqualTo(Releaser.Outcome.RELEASED);

            // An agent that starts now does not even get the lock.
            first.stop();
            second.start();
            site.releaseEverything();

            v.awaitReleased(file);
            second.read(file);
            assertThat(v.online(lacking)).isPositive();
        });
    }

    @Test
    void aChangedSettingInterruptsNoTransfer() throws Exception {
        site.run(() -> {
            first.start();
            v.await("the agent works", first::hasAllRoles);
            List<String> steps = new ArrayList<>();
            first.afterUpload = step -> {
                if (step.equals("write")) {
                    steps.add(step);
                    site.change(settings -> settings.with(Setting.KEEP, 1000L + steps.size()));
                    v.pause(3);
                }
            };

            v.awaitCopies(v.create("/large", 3 * AgentFixture.PART), A, B);

            assertThat(first.written).filteredOn(ObjectStorage::isContents).hasSize(1);
            assertThat(first.said())
                    .contains("settings of the volume have changed")
                    .containsOnlyOnce("archiving ");
        });
    }
}
