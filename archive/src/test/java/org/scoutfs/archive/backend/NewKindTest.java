package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.host.ForwardingHost;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/** A kind that only tests know keeps stores, and gets the shared retries and leases. */
class NewKindTest extends ObjectStorageContract {
    private final String place = "mem://" + UUID.randomUUID();
    private final MemoryKind.Server server = MemoryKind.server(place);
    private final PassingClock clock = new PassingClock();
    private final Host host = new ForwardingHost(Host.system()) {
        @Override
        public HostClock clock() {
            return clock;
        }
    };

    @AfterEach
    void close() {
        host.close();
        MemoryKind.forget(place);
    }

    @Override
    ObjectStorage storage() throws IOException {
        return Storages.open(place, new S3Options(), host);
    }

    @Test
    void keepsAStore() throws IOException {
        try (ObjectStorage storage = storage()) {
            new NewStore(7, 8, true).create(storage);
        }
        try (ArchiveStore store =
                Storages.openStore(Storages.fullPlace(place, new S3Options()), new S3Options(), host)) {
            assertThat(store.id()).isEqualTo(7);
            assertThat(store.location()).isEqualTo(place);
            assertThat(store.storage().isRemote()).isTrue();
        }
    }

    @Test
    void aRequestIsSentNineTimesWithGrowingPauses() throws IOException {
        try (ObjectStorage storage = storage()) {
            server.failures.set(8);
            storage.put("a", new byte[1]);
            assertThat(clock.seconds()).isBetween(11.35, 22.7);
            server.failures.set(9);
            assertThatThrownBy(() -> storage.get("a")).hasMessage("the server is down");
            assertThat(server.requests).hasValue(18);
        }
    }

    @Test
    void aServerMayAskForAPauseButNotBeyondTheDeadline() {
        RetriedRequests requests = new RetriedRequests(
                (what, _) -> new RetriedRequests.Failure(new IOException(what), true, 50), clock, host.random());
        assertThatThrownBy(() -> requests.send("ask", () -> {
                    throw new IOException("busy");
                }))
                .hasMessage("ask");
        assertThat(clock.seconds()).isEqualTo(100);
    }

    @Test
    void aLeaseIsRenewedAndPassesOnWhenItsHolderIsCutOff() throws IOException {
        try (ObjectStorage one = storage();
                ObjectStorage other = storage();
                ObjectStorage.Held held = one.tryLock("lock")) {
            server.requests.set(100);
            clock.pass(450);
            assertThat(server.requests).hasValue(110);
            assertThat(other.tryLock("lock")).isNull();
            server.failures.set(1000);
            clock.pass(60);
            assertThat(held.isHeld()).isFalse();
            server.failures.set(0);
            try (ObjectStorage.Held next = other.tryLock("lock")) {
                assertThat(next).isNotNull();
            }
        }
    }

    @Test
    void aLockOfAProcessOfThisHostThatHasEndedIsFree() throws IOException {
        try (ObjectStorage storage = storage()) {
            ProcessIdentity here = ProcessIdentity.ofThis();
            assertThat(here.hasEnded()).isFalse();
            storage.put("lock", new LockText("dead", 7, new ProcessIdentity(here.place(), here.pid(), "1"), 0).bytes());
            assertThat(storage.isLocked("lock")).isFalse();
            try (ObjectStorage.Held held = storage.tryLock("lock")) {
                assertThat(held).isNotNull();
                assertThat(clock.seconds()).isZero();
            }
        }
    }
}
