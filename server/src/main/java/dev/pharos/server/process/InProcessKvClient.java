package dev.pharos.server.process;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.kvstore.operations.LockWaiters;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions.LeaderRequirement;
import dev.pharos.kvstore.watch.WatchMessage;
import dev.pharos.kvstore.watch.WatchMessage.ResponseOrigin;
import dev.pharos.kvstore.watch.WatchSink;
import dev.pharos.kvstore.watch.WatchSpec;
import dev.pharos.kvstore.watch.WatchStreamHandle;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.api.locks.LocalKvClient;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.proto.pharospb.ReleaseResponse;
import dev.pharos.wire.value.KeyRange;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Calls this member's operations directly, for the lock and election services in the same process. Reads and events are
 * authorized when their result is available, writes when they are applied. Thread-safe.
 */
final class InProcessKvClient implements LocalKvClient {
    private final KvOperations kv;
    private final LeaseOperations leases;
    private final WatchHub hub;
    private final LockWaiters lockWaiters;
    private final Principal principal;
    private final Account memory;
    private final FairExecutor workers;

    /** Creates a client for one call. The token may expire while the call waits, so the user is resolved now. */
    InProcessKvClient(
            KvOperations kv,
            LeaseOperations leases,
            WatchHub hub,
            LockWaiters lockWaiters,
            Principal caller,
            Account memory,
            FairExecutor workers) {
        this.workers = workers;
        this.memory = memory;
        this.principal =
                new Principal(resolveUser(caller.caller(), kv.member().auth()), caller.tenant(), caller.origin());
        this.kv = kv;
        this.leases = leases;
        this.hub = hub;
        this.lockWaiters = lockWaiters;
    }

    private static Caller resolveUser(Caller credentials, AuthState state) {
        try {
            String user = credentials.identify(state).user();
            return user.isEmpty() ? credentials : Caller.named(user);
        } catch (RequestRejectedException expired) {
            // The first operation reports it.
            return credentials;
        }
    }

    private Authorizer authorizer() {
        return kv.member().authorizer(principal.caller());
    }

    @Override
    public CompletionStage<TxnResponse> txn(TxnRequest request) {
        return runAsync(() -> kv.txn(principal, request)).thenApply(response -> {
            if (!Rpc.TXN.writes(request)) {
                Rpc.TXN.visit(request, authorizer());
            }
            return response;
        });
    }

    @Override
    public CompletionStage<RangeResponse> range(RangeRequest request) {
        return runAsync(() -> kv.range(request, memory.tenant())).thenApply(response -> {
            Rpc.RANGE.visit(request, authorizer());
            return response;
        });
    }

    @Override
    public CompletionStage<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        return runAsync(() -> kv.deleteRange(principal, request));
    }

    @Override
    public CompletionStage<LeaseGrantResponse> grantLease(long ttlSeconds) {
        return runAsync(() -> leases.grant(
                principal, LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build()));
    }

    /** Runs an operation. An exception that the operation throws is returned as a failed future. */
    private static <T> CompletionStage<T> runAsync(Supplier<CompletionStage<T>> operation) {
        try {
            return operation.get();
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    @Override
    public CompletableFuture<ResponseHeader> awaitTurn(LockWaiters.Contender contender, LockWaiters.Service service) {
        CompletableFuture<Long> turn = lockWaiters.await(kv, contender, service, memory.tenant(), workers);
        CompletableFuture<ResponseHeader> authorized = turn.thenApply(revision -> {
            authorizer().require(Access.READ, contender.range());
            return kv.member().header(revision);
        });
        whenDone(authorized, (header, failure) -> turn.cancel(false));
        return authorized;
    }

    @Override
    public CompletionStage<ReleaseResponse> release(ReleaseRequest request) {
        return runAsync(() -> kv.release(principal, request));
    }

    @Override
    public OpenWatch watch(KeyRange range, long startRevision, Watcher watcher) {
        WatchEventForwarder forwarder =
                new WatchEventForwarder(watcher, () -> authorizer().require(Access.READ, range));
        WatchStreamHandle stream =
                hub.openStream(forwarder, new WatchStreamOptions(LeaderRequirement.NOT_NEEDED, memory));
        stream.create(new WatchSpec(0, range, startRevision, Set.of()));
        return () -> {
            forwarder.canceled.set(true);
            stream.close();
        };
    }

    /** Forwards the events of one watch to its watcher until either side ends it. */
    private static final class WatchEventForwarder implements WatchSink {
        private static final ResponseOrigin NO_ORIGIN = new ResponseOrigin(0, 0, 0);

        private final Watcher watcher;
        private final Runnable authorize;
        private final AtomicBoolean canceled = new AtomicBoolean();

        WatchEventForwarder(Watcher watcher, Runnable authorize) {
            this.authorize = authorize;
            this.watcher = watcher;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(WatchMessage message) {
            try {
                authorize.run();
            } catch (RequestRejectedException rejection) {
                onEnd(rejection.error());
                return;
            }
            if (message.isCanceled()) {
                end(message.compactRevision(), message.cancelReason());
            } else if (!message.events().parts().isEmpty() && !canceled.get()) {
                watcher.onEvents(response(message).getEventsList());
            }
        }

        private static WatchResponse response(WatchMessage message) {
            try {
                return WatchResponse.parseFrom(message.toByteArray(NO_ORIGIN));
            } catch (InvalidProtocolBufferException impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        @Override
        public void onEnd(EtcdError error) {
            end(0, error.message());
        }

        private void end(long compactRevision, String reason) {
            if (canceled.compareAndSet(false, true)) {
                watcher.onCanceled(compactRevision, reason);
            }
        }
    }
}
