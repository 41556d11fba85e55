package dev.pharos.agent.etcd;

import com.google.protobuf.ByteString;
import dev.pharos.client.internal.channel.ForwardedCall;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.value.KeyRange;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks the cluster for its current revision, and whether a caller may read a range of keys.
 *
 * <p>A probe is a transaction with the range in the branch that isn't taken. Servers check the permissions for both
 * branches, so it costs them the same for any number of keys. Equal probes share a request, but only a request that is
 * sent after they were made, because an earlier request could miss a write that the caller has seen.
 */
final class ReadProbes {
    private static final long TIMEOUT_SECONDS = 10;

    /** The pause after a shared request. Without it, a nearby cluster would be asked again for every few reads. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(1);

    /** How current the revision must be. */
    enum Consistency {
        LINEARIZABLE,
        SERIALIZABLE
    }

    /**
     * A permission and revision check.
     *
     * @param keys that the caller must be allowed to read; empty to ask only for the revision
     * @param pastRevision that must be neither compacted nor in the future; 0 for none
     */
    record Probe(CallerCredentials caller, Optional<KeyRange> keys, Consistency consistency, long pastRevision) {
        /** Servers answer a transaction without operations also if it has no token. */
        static final Probe REVISION =
                new Probe(CallerCredentials.ANONYMOUS, Optional.empty(), Consistency.SERIALIZABLE, 0);

        static Probe of(CallerCredentials caller, KeyRange keys, Consistency consistency) {
            return new Probe(caller, Optional.of(keys), consistency, 0);
        }

        Probe withPastRevision(long revision) {
            return new Probe(caller, keys, consistency, revision);
        }

        private TxnRequest toRequest() {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            keys.ifPresent(range -> {
                RangeRequest.Builder read = RangeRequest.newBuilder()
                        .setKey(range.key().toByteString())
                        .setRangeEnd(range.rangeEnd().toByteString())
                        .setCountOnly(true)
                        .setSerializable(consistency == Consistency.SERIALIZABLE);
                txn.addFailure(RequestOp.newBuilder().setRequestRange(read));
                if (pastRevision > 0) {
                    read.setRangeEnd(ByteString.EMPTY).setRevision(pastRevision);
                    txn.addSuccess(RequestOp.newBuilder().setRequestRange(read));
                }
            });
            return txn.build();
        }
    }

    /**
     * The response.
     *
     * @param header has the revision; empty unless the status is OK
     */
    record Result(Status status, Metadata trailers, ResponseHeader header) {
        /** Whether no member has responded, so that nothing is known about the caller's permissions. */
        boolean isUnavailable() {
            return status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
        }
    }

    private final Upstream upstream;

    /** Has an entry while a request is scheduled or running, with the callbacks that wait for the next request. */
    private final Map<Probe, List<Consumer<Result>>> waiting = new HashMap<>();

    ReadProbes(Upstream upstream) {
        this.upstream = upstream;
    }

    /** Calls back once, and never before this method has returned. */
    void ask(Probe probe, Consumer<Result> callback) {
        waiting.computeIfAbsent(probe, first -> {
                    upstream.loop().execute(() -> send(probe));
                    return new ArrayList<>();
                })
                .add(callback);
    }

    private void send(Probe probe) {
        List<Consumer<Result>> callbacks = waiting.remove(probe);
        if (callbacks == null || callbacks.isEmpty()) {
            return;
        }
        waiting.put(probe, new ArrayList<>());
        ForwardedCall.Options options = new ForwardedCall.Options(
                probe.caller().toHeaders(),
                probe.consistency() == Consistency.LINEARIZABLE
                        ? LeaderRequirement.REQUIRED
                        : LeaderRequirement.NOT_REQUIRED,
                RetryPolicy.REPEATABLE,
                Upstream.MAX_WAIT,
                Optional.of(Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS)));
        ForwardedCall<TxnRequest, TxnResponse> call =
                upstream.channel().forward(KVGrpc.getTxnMethod(), options, new ResponseListener(probe, callbacks));
        call.request(2);
        call.send(probe.toRequest());
        call.halfClose();
    }

    private final class ResponseListener extends ClientCall.Listener<TxnResponse> {
        private final Probe probe;
        private final List<Consumer<Result>> callbacks;
        private ResponseHeader header = ResponseHeader.getDefaultInstance();

        ResponseListener(Probe probe, List<Consumer<Result>> callbacks) {
            this.probe = probe;
            this.callbacks = callbacks;
        }

        @Override
        public void onMessage(TxnResponse response) {
            header = response.getHeader();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (callbacks.size() > 1) {
                upstream.later(BUSY_PAUSE, () -> send(probe));
            } else {
                send(probe);
            }
            Result result = new Result(status, trailers, header);
            if (!result.isUnavailable()) {
                upstream.markAvailable();
            }
            callbacks.forEach(callback -> callback.accept(result));
        }
    }
}
