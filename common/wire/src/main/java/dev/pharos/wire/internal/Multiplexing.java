package dev.pharos.wire.internal;

import com.google.protobuf.ByteString;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.InputStream;

/** The constants that clients and servers share for the stream {@code pharospb.Calls/Multiplex}. */
public final class Multiplexing {
    /** The prefix of the names of all methods that Pharos adds to etcd's API. */
    public static final String EXTENSION_METHOD_PREFIX = "pharospb.";

    /** The maximum size of the items and keys of one claim. A server sends this much without charging a budget. */
    public static final int MAX_CLAIM_BYTES = 3968;

    /** The maximum number of items in one claim. */
    public static final int MAX_CLAIM_ITEMS = 32;

    public static final int MAX_BATCH_CALLS = 128;

    /** The approximate maximum size of a batch, and the maximum size of one part of a response. */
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
