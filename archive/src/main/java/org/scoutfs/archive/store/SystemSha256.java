package org.scoutfs.archive.store;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Computes SHA-256 with OpenSSL 3, where the host has it. Without SHA instructions, this optimization takes an eighth
 * less time than the JDK ({@code bench/run transfers large}), and it needs no warm-up. Not thread-safe.
 */
final class SystemSha256 extends MessageDigest {
    /** The size of {@code SHA256_CTX} in openssl/sha.h. It has no pointers, so it can move with the heap. */
    private static final int STATE_INTS = 28;
    /** A garbage collection has to wait for the end of a call. */
    private static final int CALL_BYTES = 64 << 10;

    /** The three functions share one signature, as those of {@link org.scoutfs.libc.CFunction} do. */
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG), Linker.Option.critical(true));

    private final Library library;
    private final MemorySegment state = MemorySegment.ofArray(new int[STATE_INTS]);

    /** The addresses of OpenSSL's functions. */
    record Library(MemorySegment init, MemorySegment update, MemorySegment finish) {
        /** Returns null if the host lacks the library, or that was built without these functions. */
        static @Nullable Library load(String name) {
            try {
                SymbolLookup symbols = SymbolLookup.libraryLookup(name, Arena.global());
                return new Library(
                        symbols.findOrThrow("SHA256_Init"),
                        symbols.findOrThrow("SHA256_Update"),
                        symbols.findOrThrow("SHA256_Final"));
            } catch (IllegalArgumentException | NoSuchElementException e) {
                return null;
            }
        }
    }

    private static final @Nullable Library OF_HOST = Library.load("libcrypto.so.3");

    private SystemSha256(Library library) {
        super("SHA-256");
        this.library = library;
        engineReset();
    }

    /** Returns a new digest of OpenSSL, unless the host lacks it, or Java is set up with another provider. */
    static MessageDigest create() {
        return create(OF_HOST);
    }

    static MessageDigest create(@Nullable Library library) {
        return library != null && Digests.hasDefaultProvider() ? new SystemSha256(library) : Digests.sha256();
    }

    @Override
    protected void engineReset() {
        call(library.init, state, MemorySegment.NULL);
    }

    @Override
    protected void engineUpdate(byte next) {
        update(new byte[] {next});
    }

    @Override
    protected void engineUpdate(byte[] bytes, int offset, int length) {
        engineUpdate(ByteBuffer.wrap(bytes, offset, length));
    }

    @Override
    protected void engineUpdate(ByteBuffer bytes) {
        MemorySegment all = MemorySegment.ofBuffer(bytes);
        for (long at = 0; at < all.byteSize(); at += CALL_BYTES) {
            call(library.update, state, all.asSlice(at, Math.min(CALL_BYTES, all.byteSize() - at)));
        }
        bytes.position(bytes.limit());
    }

    @Override
    protected byte[] engineDigest() {
        byte[] digest = new byte[Digests.BYTES];
        call(library.finish, MemorySegment.ofArray(digest), state);
        engineReset();
        return digest;
    }

    @Override
    public SystemSha256 clone() {
        SystemSha256 copy = new SystemSha256(library);
        copy.state.copyFrom(state);
        return copy;
    }

    private static void call(MemorySegment function, MemorySegment first, MemorySegment second) {
        int result;
        try {
            result = (int) CALL.invokeExact(function, first, second, second.byteSize());
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        if (result != 1) {
            throw new IllegalStateException("OpenSSL has failed to compute a SHA-256");
        }
    }
}
