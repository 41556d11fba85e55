package dev.pharos.server.api.locks;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.LockWaiters;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.proto.pharospb.ReleaseResponse;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory client whose test decides what happens next: a request is executed, a response arrives, or a watch gets
 * an event. One thread.
 */
final class ControlledKvClient implements LocalKvClient {
    private final InMemoryKeyValues pairs = new InMemoryKeyValues();
    private final List<Runnable> requests = new ArrayList<>();
    private final List<Runnable> responses = new ArrayList<>();
    private final List<ControlledWatch> watches = new ArrayList<>();
    private @Nullable RuntimeException nextFailure;
    private boolean prompt;

    InMemoryKeyValues pairs() {
        return pairs;
    }

    /** From now on, everything happens as soon as possible. */
    ControlledKvClient runAutomatically() {
        prompt = true;
        return this;
    }

    /** Makes the next request fail without any effect. */
    void failNext(RuntimeException failure) {
        nextFailure = failure;
    }

    int openWatches() {
        return (int) watches.stream().filter(watch -> !watch.closed).count();
    }

    void cancelWatches(String reason) {
        List.copyOf(watches).forEach(watch -> watch.end(0, reason));
    }

    /** Runs all possible steps until there are none left. */
    void runAll() {
        Random inOrder = new Random(0);
        while (step(inOrder)) {
            // The step is all there is to do.
        }
    }

    void runRequests() {
        while (!requests.isEmpty()) {
            requests.remove(0).run();
        }
    }

    /** Keeps the pending responses from arriving until the result is run. */
    Runnable holdResponses() {
        List<Runnable> held = List.copyOf(responses);
        responses.clear();
        return () -> responses.addAll(held);
    }

    /** Runs one randomly chosen step; returns false if there is none. */
    boolean step(Random random) {
        watches.removeIf(watch -> watch.closed);
        List<Runnable> possible = new ArrayList<>();
        requests.forEach(request -> possible.add(() -> {
            requests.remove(request);
            request.run();
        }));
        responses.forEach(response -> possible.add(() -> {
            responses.remove(response);
            response.run();
        }));
        watches.stream().filter(ControlledWatch::hasEvents).forEach(watch -> possible.add(watch::deliver));
        if (possible.isEmpty()) {
            return false;
        }
        possible.get(random.nextInt(possible.size())).run();
        return true;
    }

    @Override
    public CompletionStage<TxnResponse> txn(TxnRequest request) {
        return enqueue(() -> pairs.txn(request));
    }

    @Override
    public CompletionStage<RangeResponse> range(RangeRequest request) {
        return enqueue(() -> pairs.range(request));
    }

    @Override
    public CompletionStage<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        if (request.getKey().isEmpty()) {
            return CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.EMPTY_KEY));
        }
        return enqueue(() -> {
            pairs.delete(request.getKey());
            return DeleteRangeResponse.newBuilder().setHeader(pairs.header()).build();
        });
    }

    @Override
    public CompletionStage<LeaseGrantResponse> grantLease(long ttlSeconds) {
        return enqueue(() -> LeaseGrantResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setID(pairs.grant(ttlSeconds))
                .setTTL(ttlSeconds)
                .build());
    }

    private <T> CompletionStage<T> enqueue(Supplier<T> request) {
        CompletableFuture<T> future = new CompletableFuture<>();
        RuntimeException failure = nextFailure;
        nextFailure = null;
        requests.add(() -> {
            try {
                if (failure != null) {
                    throw failure;
                }
                T response = request.get();
                responses.add(() -> future.complete(response));
            } catch (RuntimeException rejected) {
                responses.add(() -> future.completeExceptionally(rejected));
            }
        });
        if (prompt) {
            runAll();
        }
        return future;
    }

    @Override
    public CompletionStage<ReleaseResponse> release(ReleaseRequest request) {
        throw new AssertionError("etcd's lock service must not release early");
    }

    @Override
    public OpenWatch watch(KeyRange range, long startRevision, Watcher watcher) {
        ControlledWatch watch = new ControlledWatch(range, startRevision, watcher);
        watches.add(watch);
        return watch;
    }

    /** Delivers the events of one revision at a time. */
    private final class ControlledWatch implements OpenWatch {
        private final KeyRange range;
        private final Watcher watcher;
        private long next;
        private boolean closed;

        ControlledWatch(KeyRange range, long next, Watcher watcher) {
            this.range = range;
            this.next = next;
            this.watcher = watcher;
        }

        boolean hasEvents() {
            return !closed && next <= pairs.revision();
        }

        void deliver() {
            if (next < pairs.compactRevision()) {
                end(pairs.compactRevision(), "");
                return;
            }
            var events = pairs.eventsOf(next++, range);
            if (!events.isEmpty()) {
                watcher.onEvents(events);
            }
        }

        void end(long compactRevision, String reason) {
            closed = true;
            watcher.onCanceled(compactRevision, reason);
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** Checks the queue again after each change in it. */
    @Override
    public CompletableFuture<ResponseHeader> awaitTurn(LockWaiters.Contender contender, LockWaiters.Service service) {
        CompletableFuture<ResponseHeader> turn = new CompletableFuture<>();
        Runnable check = () -> check(contender, turn);
        OpenWatch watch = watch(contender.range(), pairs.revision() + 1, new Watcher() {
            @Override
            public void onEvents(List<Event> events) {
                check.run();
            }

            @Override
            public void onCanceled(long compactRevision, String reason) {
                turn.completeExceptionally(
                        Status.UNKNOWN.withDescription(reason).asRuntimeException());
            }
        });
        CompletableFuture<?> unused = turn.whenComplete((header, failure) -> watch.close());
        check.run();
        return turn;
    }

    private void check(LockWaiters.Contender contender, CompletableFuture<ResponseHeader> turn) {
        RangeRequest queue = RangeRequest.newBuilder()
                .setKey(contender.range().key().toByteString())
                .setRangeEnd(contender.range().rangeEnd().toByteString())
                .build();
        range(queue).whenComplete((response, failure) -> {
            if (failure != null) {
                turn.completeExceptionally(failure);
                return;
            }
            List<Long> created = response.getKvsList().stream()
                    .map(KeyValue::getCreateRevision)
                    .sorted()
                    .toList();
            if (!created.isEmpty() && created.get(0) < contender.createRevision()) {
                return;
            }
            if (created.contains(contender.createRevision())) {
                turn.complete(response.getHeader());
            } else {
                turn.completeExceptionally(new RequestRejectedException(EtcdError.LOCK_SESSION_EXPIRED));
            }
        });
    }
}
