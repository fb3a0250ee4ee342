package org.scoutfs.fuzz;

import java.io.ByteArrayOutputStream;
import java.util.List;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.RangeLock;

/** An input as a series of small choices, so that the steps of a protocol meet on few files, owners and bytes. */
public final class Steps {
    private static final FileLockNotice.Kind[] KINDS = FileLockNotice.Kind.values();
    private static final long[] OFFSETS = {0, 1, 2, Long.MAX_VALUE};

    private final byte[] input;
    private int at;

    public Steps(byte[] input) {
        this.input = input;
    }

    /** An input of lines that have a step and its choices: numbers, or kinds of notices. */
    @SuppressWarnings("EnumOrdinal")
    public static <S extends Enum<S>> byte[] of(Class<S> steps, String lines) {
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        for (String line : lines.split("\n")) {
            String[] words = line.split(" ");
            input.write(Enum.valueOf(steps, words[0]).ordinal());
            for (String word : List.of(words).subList(1, words.length)) {
                input.write(
                        Character.isDigit(word.charAt(0))
                                ? Integer.parseInt(word)
                                : FileLockNotice.Kind.valueOf(word).ordinal());
            }
        }
        return input.toByteArray();
    }

    public boolean hasMore() {
        return at < input.length;
    }

    /** From 0 to below the bound; 0 after the end. */
    public int next(int bound) {
        return hasMore() ? (input[at++] & 0xff) % bound : 0;
    }

    public <T> T next(T[] choices) {
        return choices[next(choices.length)];
    }

    public long ino() {
        return next(2);
    }

    /** Of one choice. Bits 0 and 1: the owner, from {@code firstOwner}; 2: flock, 3: shared; then the ends. */
    public RangeLock lock(long firstOwner) {
        int bits = next(256);
        long one = OFFSETS[bits >> 4 & 3];
        long other = OFFSETS[bits >> 6];
        return new RangeLock(
                firstOwner + (bits & 3), (bits & 4) != 0, (bits & 8) == 0, Math.min(one, other), Math.max(one, other));
    }

    /**
     * Of four choices: kind, inode, number and lock. The lock 255 is none, if the kind allows that.
     *
     * @param lastNumber of the other end's last question, which the number 255 stands for
     */
    public FileLockNotice notice(long lastNumber) {
        FileLockNotice.Kind kind = next(KINDS);
        long ino = ino();
        int number = next(256);
        boolean none = hasMore() && input[at] == -1;
        FileLockNotice notice = new FileLockNotice(kind, ino, number == 255 ? lastNumber : number % 16, lock(0));
        try {
            return none ? new FileLockNotice(kind, ino, notice.number()) : notice;
        } catch (IllegalArgumentException needsLock) {
            return notice;
        }
    }
}
