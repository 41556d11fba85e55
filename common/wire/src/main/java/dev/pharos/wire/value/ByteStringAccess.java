package dev.pharos.wire.value;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the array inside a {@link ByteString} without a copy. Protobuf exposes the array only to a {@link ByteOutput},
 * which must not write to it. A byte string that doesn't consist of exactly one array is copied.
 */
final class ByteStringAccess extends ByteOutput {
    private @Nullable Bytes exposed;

    private ByteStringAccess() {}

    static Bytes of(ByteString bytes) {
        ByteStringAccess output = new ByteStringAccess();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Bytes exposed = output.exposed;
        return exposed != null && exposed.length() == bytes.size() ? exposed : Bytes.wrapUnsafe(bytes.toByteArray());
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
        exposed = Bytes.wrapUnsafe(value, offset, length);
    }

    /** The caller may reuse what it writes here, so nothing is kept. */
    @Override
    public void write(byte value) {
        exposed = null;
    }

    @Override
    public void write(byte[] value, int offset, int length) {
        exposed = null;
    }

    @Override
    public void write(ByteBuffer value) {
        exposed = null;
    }

    @Override
    public void writeLazy(ByteBuffer value) {
        exposed = null;
    }
}
