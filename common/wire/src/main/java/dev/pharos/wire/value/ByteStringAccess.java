package dev.pharos.wire.value;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the array inside a {@link ByteString} without a copy. Protobuf shows the array only to a {@link ByteOutput},
 * which must not write to it. A byte string that doesn't consist of exactly one array is copied.
 */
final class ByteStringAccess extends ByteOutput {
    private @Nullable Bytes shown;

    private ByteStringAccess() {}

    static Bytes of(ByteString bytes) {
        ByteStringAccess output = new ByteStringAccess();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Bytes shown = output.shown;
        return shown != null && shown.length() == bytes.size() ? shown : Bytes.wrapUnsafe(bytes.toByteArray());
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
        shown = Bytes.wrapUnsafe(value, offset, length);
    }

    /** The caller may reuse what it writes here, so nothing is kept. */
    @Override
    public void write(byte value) {
        shown = null;
    }

    @Override
    public void write(byte[] value, int offset, int length) {
        shown = null;
    }

    @Override
    public void write(ByteBuffer value) {
        shown = null;
    }

    @Override
    public void writeLazy(ByteBuffer value) {
        shown = null;
    }
}
