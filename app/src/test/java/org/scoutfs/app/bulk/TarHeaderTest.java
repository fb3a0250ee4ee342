package org.scoutfs.app.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.NameText;

class TarHeaderTest {
    /** A block with its checksum, and contents for extended headers. */
    static byte[] entry(char type, String name, String text) {
        return entry(type, name, text.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] entry(char type, String name, byte[] contents) {
        byte[] block = new byte[TarHeader.BLOCK];
        put(block, 0, name);
        put(block, 100, "0000644");
        put(block, 108, "0000007");
        put(block, 124, "%011o".formatted(contents.length));
        put(block, 156, String.valueOf(type));
        put(block, 257, "ustar");
        put(block, 148, "        ");
        int sum = 0;
        for (byte b : block) {
            sum += b & 0xff;
        }
        put(block, 148, "%06o\0 ".formatted(sum));
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(block);
        all.writeBytes(contents);
        all.writeBytes(new byte[(int) TarHeader.padding(contents.length)]);
        return all.toByteArray();
    }

    private static void put(byte[] block, int at, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        System.arraycopy(bytes, 0, block, at, bytes.length);
    }

    private static String record(String key, String value) {
        int length = key.length() + value.getBytes(StandardCharsets.UTF_8).length + 3;
        int digits = Integer.toString(length + 2).length();
        return (length + digits) + " " + key + "=" + value + "\n";
    }

    private static TarHeader read(byte[]... parts) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return Objects.requireNonNull(
                TarHeader.read(new ByteArrayInputStream(all.toByteArray()), new HashMap<>()), "no entry");
    }

    @Test
    void recordsReplaceWhatTheBlockSays() throws IOException {
        String records = record("path", "long/é") + record("mtime", "-1.25") + record("uid", "3000000000");
        TarHeader header = read(entry('x', "x", records), entry('0', "short", ""));
        assertThat(header.path()).isEqualTo("long/é");
        assertThat(header.stat().mtime()).isEqualTo(new Timespec(-2, 750_000_000));
        assertThat(Integer.toUnsignedLong(header.stat().uid())).isEqualTo(3_000_000_000L);
        assertThat(header.stat().mode()).isEqualTo(0100644);
    }

    /** ACLs and capabilities are no text, and names need not be. */
    @Test
    void bytesStayAsTheyAre() throws IOException {
        byte[] odd = {'a', (byte) 0xff, 0, '=', '\n', (byte) 0xe9};
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        for (String key : List.of("SCHILY.xattr.user.b", "path")) {
            records.writeBytes((key.length() + odd.length + 5 + " " + key + "=").getBytes(StandardCharsets.UTF_8));
            records.writeBytes(odd);
            records.write('\n');
        }
        TarHeader header = read(entry('x', "x", records.toByteArray()), entry('0', "short", ""));
        assertThat(NameText.encode(header.path())).isEqualTo(odd);
        assertThat(header.xattrs()).hasSize(1);
        assertThat(header.xattrs().getFirst().name()).isEqualTo("user.b".getBytes(StandardCharsets.UTF_8));
        assertThat(header.xattrs().getFirst().value()).isEqualTo(odd);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e999999999", "x", "", "99999999999999999999999"})
    void refusesWhatIsNoNumber(String value) {
        byte[] records = entry('x', "x", record("mtime", value));
        assertThatThrownBy(() -> read(records, entry('0', "f", ""))).isInstanceOf(IOException.class);
    }

    @Test
    @Tag("slow")
    void damageIsAnErrorAndNothingElse() {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            byte[] records = entry('x', "x", record("path", "a/b") + record("size", "5"));
            records[TarHeader.BLOCK + random.nextInt(30)] = (byte) random.nextInt();
            try {
                TarHeader header = read(records, entry('0', "f", ""));
                assertThat(header.stat().size()).as("seed %d", seed).isNotNegative();
            } catch (IOException e) {
                assertThat(e.getMessage()).as("seed %d", seed).contains("archive");
            }
        }
    }
}
