package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.device.Seeds;

class SystemSha256Test {
    @Test
    void eachKindOfInputGivesTheDigestOfTheJdk() {
        Random random = new Random(Seeds.next("SystemSha256Test"));
        MessageDigest own = SystemSha256.create();
        MessageDigest expected = Digests.sha256();
        for (int step = 0; step < 400; step++) {
            byte[] bytes = new byte[1 + random.nextInt(random.nextInt(4) == 0 ? 200_000 : 130)];
            random.nextBytes(bytes);
            int from = random.nextInt(bytes.length + 1);
            ByteBuffer buffer = random.nextBoolean()
                    ? ByteBuffer.wrap(bytes)
                    : Arena.ofAuto().allocateFrom(ValueLayout.JAVA_BYTE, bytes).asByteBuffer();
            switch (random.nextInt(3)) {
                case 0 -> own.update(bytes, from, bytes.length - from);
                case 1 -> own.update(buffer.position(from));
                default -> own.update(buffer.asReadOnlyBuffer().position(from));
            }
            expected.update(bytes, from, bytes.length - from);
            assertThat(Digests.soFar(own)).isEqualTo(Digests.soFar(expected));
            if (random.nextInt(10) == 0) {
                assertThat(own.digest()).isEqualTo(expected.digest());
                assertThat(own.digest()).as("of no bytes").isEqualTo(expected.digest());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"libmissing.so.3", "libc.so.6"})
    void withoutOpenSslTheJdkHashes(String library) {
        assertThat(SystemSha256.create(SystemSha256.Library.load(library)).getProvider())
                .isSameAs(Digests.sha256().getProvider());
    }
}
