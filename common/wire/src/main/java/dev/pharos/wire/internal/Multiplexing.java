package dev.pharos.wire.internal;

import com.google.protobuf.ByteString;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.InputStream;

/** What clients and servers agree on for the stream {@code pharospb.Calls/Multiplex}. */
public final class Multiplexing {
    /** The package of the calls that etcd lacks, as the names of methods begin. */
    public static final String OWN_METHODS = "pharospb.";

    /** The most bytes of items, with their keys, that one claim gets. A server sends that much without a budget. */
    public static final int MAX_CLAIM_BYTES = 3968;

    /** The most items that one claim gets. */
    public static final int MAX_CLAIM_ITEMS = 32;

    public static final int MAX_BATCH_CALLS = 128;

    /** Senders end a batch at about this size. It is also the longest part of a response. */
    public static final int BATCH_BYTES = 32 * 1024;

    private Multiplexing() {}

    /** Returns a message as the stream that gRPC's marshallers read fastest. */
    public static InputStream streamOf(ByteString message) {
        return new MessageStream(message.toByteArray());
    }

    private static final class MessageStream extends ByteArrayInputStream implements KnownLength {
        MessageStream(byte[] message) {
            super(message);
        }
    }
}
