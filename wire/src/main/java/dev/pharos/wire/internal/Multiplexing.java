package dev.pharos.wire.internal;

import com.google.protobuf.ByteString;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Set;

/** What clients and servers agree on for the stream {@code pharospb.Calls/Multiplex}. */
public final class Multiplexing {
    /** The package of the calls that etcd lacks, as the names of methods begin. */
    public static final String OWN_METHODS = "pharospb.";

    public static final String METHOD = OWN_METHODS + "Calls/Multiplex";
    public static final String AWAIT_TURN = OWN_METHODS + "Turns/AwaitTurn";
    public static final String CLAIM = OWN_METHODS + "Queues/Claim";
    public static final String RANGE = "etcdserverpb.KV/Range";

    /** The methods that the stream carries. */
    public static final Set<String> CARRIED = Set.of(
            RANGE,
            "etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange",
            "etcdserverpb.KV/Txn",
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseRevoke",
            AWAIT_TURN,
            CLAIM);

    /** The most bytes of items, with their keys, that one claim gets. A server sends that much without a budget. */
    public static final int MAX_CLAIM_BYTES = 3968;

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
