package dev.pharos.server.several;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;

/** Sends many puts in a short time. */
final class PutBurst {
    private static final int MAX_WAITING = 64;

    /** Within the share that a member with a small heap gives to one connection. */
    private static final int MAX_WAITING_BYTES = 4 << 20;

    private static final int KEYS = 500;
    private static final int ATTEMPTS = 3;

    private final KVGrpc.KVFutureStub kv;
    private final ByteString value;
    private final Deque<Sent> waiting = new ArrayDeque<>();
    private long revision;

    private PutBurst(KVGrpc.KVFutureStub kv, ByteString value) {
        this.kv = kv;
        this.value = value;
    }

    private record Sent(PutRequest put, ListenableFuture<PutResponse> answer) {}

    /** Sends puts through a member, waits until all are acknowledged, and returns the last revision. */
    static long through(ClusterProcessMember member, int puts, int valueBytes) {
        KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(member.connection().channel());
        return new PutBurst(kv, ByteString.copyFrom(new byte[valueBytes])).run(puts);
    }

    private long run(int puts) {
        for (int put = 0; put < puts; put++) {
            if (waiting.size() == MAX_WAITING || waiting.size() * value.size() >= MAX_WAITING_BYTES) {
                acknowledge(waiting.remove());
            }
            waiting.add(send(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("flood/" + put % KEYS))
                    .setValue(value)
                    .build()));
        }
        while (!waiting.isEmpty()) {
            acknowledge(waiting.remove());
        }
        return revision;
    }

    private Sent send(PutRequest put) {
        return new Sent(put, kv.put(put));
    }

    /** Waits for a response. Repeats a put that was lost with the leader, which is harmless here. */
    private void acknowledge(Sent first) {
        Sent sent = first;
        for (int attempt = 1; ; attempt++) {
            try {
                revision = Math.max(revision, sent.answer().get().getHeader().getRevision());
                return;
            } catch (ExecutionException rejected) {
                boolean unknown = Status.fromThrowable(rejected.getCause()).getCode() == Status.Code.UNAVAILABLE;
                if (!unknown || attempt == ATTEMPTS) {
                    throw new AssertionError(rejected);
                }
                sent = send(sent.put());
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
                throw new AssertionError(interruption);
            }
        }
    }
}
