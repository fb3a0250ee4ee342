package org.scoutfs.archive.release;

import java.security.MessageDigest;
import java.security.MessageDigestSpi;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that this JVM hashes with SHA-256, until it is closed. */
final class HashedBytes extends Provider implements AutoCloseable {
    private static final long serialVersionUID = 1L;

    private final AtomicLong bytes = new AtomicLong();

    HashedBytes() {
        super("HashedBytes", "1", "counts");
        putService(new Service(this, "MessageDigest", "SHA-256", Counting.class.getName(), null, null) {
            @Override
            public Object newInstance(Object unused) throws NoSuchAlgorithmException {
                return new Counting(MessageDigest.getInstance("SHA-256", Security.getProvider("SUN")));
            }
        });
        Security.insertProviderAt(this, 1);
    }

    long count() {
        return bytes.get();
    }

    @Override
    public void close() {
        Security.removeProvider(getName());
    }

    private final class Counting extends MessageDigestSpi {
        private final MessageDigest real;

        Counting(MessageDigest real) {
            this.real = real;
        }

        @Override
        protected void engineUpdate(byte input) {
            engineUpdate(new byte[] {input}, 0, 1);
        }

        @Override
        protected void engineUpdate(byte[] input, int offset, int length) {
            bytes.addAndGet(length);
            real.update(input, offset, length);
        }

        @Override
        protected byte[] engineDigest() {
            return real.digest();
        }

        @Override
        protected void engineReset() {
            real.reset();
        }
    }
}
