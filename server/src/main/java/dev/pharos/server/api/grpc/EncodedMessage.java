package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import java.io.Closeable;
import java.io.IOException;

/** A gRPC response that encodes itself, once, without being built as a protobuf object. */
interface EncodedMessage extends Closeable {
    /** The exact number of bytes that {@link #writeTo} writes. */
    long sizeBytes();

    void writeTo(CodedOutputStream out) throws IOException;

    /**
     * Writes the next part of the message, for readers that don't take all of it at once. By default, this is the whole
     * message.
     *
     * @return whether there is more to write
     */
    default boolean writeChunk(CodedOutputStream out) throws IOException {
        writeTo(out);
        return false;
    }

    /** An estimate of the heap that the message keeps until it has been written. */
    default long heapBytes() {
        return sizeBytes();
    }

    /** The revision in the header of a range response, for the audit log; 0 for other messages. */
    default long revision() {
        return 0;
    }

    /** Releases what the message is read from. Called whether or not the message was written. */
    @Override
    default void close() {}

    /** A message that may be large and is written in parts. */
    interface Chunked extends EncodedMessage {
        @Override
        boolean writeChunk(CodedOutputStream out) throws IOException;

        @Override
        default void writeTo(CodedOutputStream out) throws IOException {
            boolean more = true;
            while (more) {
                more = writeChunk(out);
            }
        }
    }
}
