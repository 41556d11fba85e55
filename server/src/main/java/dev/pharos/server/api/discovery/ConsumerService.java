package dev.pharos.server.api.discovery;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.UserPermissions;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.pharospb.AcknowledgeRequest;
import dev.pharos.wire.proto.pharospb.AcknowledgeResponse;
import dev.pharos.wire.proto.pharospb.ConsumersGrpc;
import dev.pharos.wire.proto.pharospb.IsWatchedRequest;
import dev.pharos.wire.proto.pharospb.IsWatchedResponse;
import dev.pharos.wire.proto.pharospb.Position;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The service {@code pharospb.Consumers}. It writes the acknowledgements of each tenant under that tenant's name.
 *
 * <p>Thread-safe: the consumers are guarded by this object's monitor.
 */
public final class ConsumerService extends ConsumersGrpc.ConsumersImplBase {

    private static final int MAX_PREFIX_BYTES = 1024;

    /** The objects of a position and of its group, without the prefix. */
    private static final int POSITION_BYTES = 640;

    /** The objects of a consumer and of its call. */
    private static final int CONSUMER_BYTES = 2048;

    private static final int MAX_OPERATIONS = 64;

    /** How many seconds a consumer is retained after its stream breaks. */
    private static final int LINGER_TICKS = 10;

    /** A member that lags may not have applied the grant of a new lease yet. */
    private static final int TICKS_WITHOUT_LEASE = 2;

    /** Each search has a connection to every other member. */
    private static final int MAX_SEARCHES = 32;

    private final MemberContext member;
    private final KvOperations kv;
    private final LeaseOperations leases;
    private final DelegatedPrincipals principals;
    private final int maxOperations;

    private final WatchHub hub;

    private final PeerClient peers;

    private final FairBudget memory;

    @GuardedBy("this")
    private final Map<Tenant, ConsumerAckWriter> writers = new HashMap<>();

    private final Semaphore searches = new Semaphore(MAX_SEARCHES);

    @GuardedBy("this")
    private final Set<ConsumerStream> consumers = new HashSet<>();

    @GuardedBy("this")
    private final Map<ConsumerId, ConsumerStream> byId = new HashMap<>();

    @GuardedBy("this")
    private boolean isStopping;

    @GuardedBy("this")
    private long checkedAuthRevision;

    @GuardedBy("this")
    private boolean wasAuthEnabled;

    /** The order keeps a lookup quick even if a client chooses IDs with equal hash codes. */
    private record ConsumerId(Tenant tenant, long id) implements Comparable<ConsumerId> {
        private static final Comparator<ConsumerId> ORDER = Comparator.comparingLong(ConsumerId::id)
                .thenComparing(consumer -> consumer.tenant().name())
                .thenComparing(consumer -> consumer.tenant().kind());

        @Override
        public int compareTo(ConsumerId other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * Creates the service without consumers.
     *
     * @param memory is charged for the consumers
     */
    public ConsumerService(
            KvOperations kv,
            LeaseOperations leases,
            WatchHub hub,
            PeerClient peers,
            FairBudget memory,
            TenantQuotas quotas,
            int maxTxnOperations) {
        this.member = kv.member();
        this.hub = hub;
        this.peers = peers;
        this.memory = memory;
        this.kv = kv;
        this.leases = leases;
        this.principals = new DelegatedPrincipals(member, quotas);
        this.maxOperations = Math.min(MAX_OPERATIONS, maxTxnOperations);
    }

    @Override
    public synchronized StreamObserver<AcknowledgeRequest> acknowledge(StreamObserver<AcknowledgeResponse> call) {
        ConsumerStream consumer =
                new ConsumerStream((ServerCallStreamObserver<AcknowledgeResponse>) call, ChargedCall.currentAccount());
        consumers.add(consumer);
        if (isStopping) {
            consumer.end(EtcdError.STOPPED.toStatus());
        }
        return consumer;
    }

    /** Call it every second. */
    public synchronized void tick() {
        if (!isStopping) {
            AuthState auth = member.auth();
            if (auth.revision() != checkedAuthRevision || auth.isEnabled() != wasAuthEnabled) {
                List.copyOf(consumers).forEach(consumer -> consumer.checkPermissions(auth));
                checkedAuthRevision = auth.revision();
                wasAuthEnabled = auth.isEnabled();
            }
            Map<Tenant, Map<ByteString, Status>> rejections = new HashMap<>();
            writers.forEach((tenant, writer) -> rejections.put(tenant, writer.takeRejections()));
            List.copyOf(consumers).forEach(consumer -> consumer.tick(rejections));
            writers.values().forEach(ConsumerAckWriter::tick);
            writers.values().removeIf(ConsumerAckWriter::isIdle);
        }
    }

    /** Ends all streams. The acknowledgements stay until the member's lease expires. */
    public synchronized void stop() {
        isStopping = true;
        List.copyOf(consumers).forEach(consumer -> consumer.end(EtcdError.STOPPED.toStatus()));
    }

    @Override
    public void isWatched(IsWatchedRequest request, StreamObserver<IsWatchedResponse> call) {
        ((ServerCallStreamObserver<?>) call).setOnCancelHandler(() -> {});
        detach(search(request).thenAccept(isWatched -> {
            call.onNext(IsWatchedResponse.newBuilder().setWatched(isWatched).build());
            call.onCompleted();
        }));
    }

    /** Never fails: a member that doesn't respond, or that runs etcd, is assumed to have a watch. */
    private CompletableFuture<Boolean> search(IsWatchedRequest request) {
        if (request.getKey().size() > 2 * MAX_PREFIX_BYTES || !searches.tryAcquire()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> any = hub.isWatched(Bytes.fromByteString(request.getKey()));
        for (ClusterMember other : member.applied().cluster().state().sorted()) {
            if (other.id() != member.memberId()) {
                any = any.thenCombine(peers.isWatched(other, request), Boolean::logicalOr);
            }
        }
        return any.exceptionally(unknown -> true).whenComplete((found, never) -> searches.release());
    }

    /** A client and its stream. The consumer is retained for a while if the stream breaks. */
    private final class ConsumerStream implements StreamObserver<AcknowledgeRequest> {

        private final ServerCallStreamObserver<AcknowledgeResponse> call;

        private final Account callAccount;

        @GuardedBy("ConsumerService.this")
        private final Map<ByteString, Position> positions = ConsumerAckWriter.newPrefixMap();

        /** Null until the stream has delivered all positions. */
        @GuardedBy("ConsumerService.this")
        private @Nullable ConsumerId id;

        /** Null until the first request. */
        @GuardedBy("ConsumerService.this")
        private @Nullable Account account;

        /** The tenant under whose name the acknowledgements are written; set by the first request. */
        @GuardedBy("ConsumerService.this")
        private Tenant payer = DelegatedPrincipals.UNLIMITED_ADDRESSES;

        @GuardedBy("ConsumerService.this")
        private String process = "";

        @GuardedBy("ConsumerService.this")
        private long lease;

        @GuardedBy("ConsumerService.this")
        private boolean isOpen = true;

        @GuardedBy("ConsumerService.this")
        private boolean wantsRequest = true;

        @GuardedBy("ConsumerService.this")
        private int ticksWithoutStream;

        @GuardedBy("ConsumerService.this")
        private int ticksWithoutLease;

        ConsumerStream(ServerCallStreamObserver<AcknowledgeResponse> call, Account callAccount) {
            this.call = call;
            this.callAccount = callAccount;
            call.setOnCancelHandler(() -> {});
            call.disableAutoRequest();
            call.setOnReadyHandler(this::requestNext);
            requestNext();
        }

        @GuardedBy("ConsumerService.this")
        private ConsumerAckWriter writer() {
            return writers.computeIfAbsent(
                    payer,
                    tenant -> new ConsumerAckWriter(
                            kv, leases, principals.principalOf(tenant, Rpc.ACKNOWLEDGE), maxOperations));
        }

        private void requestNext() {
            synchronized (ConsumerService.this) {
                if (wantsRequest && call.isReady()) {
                    wantsRequest = false;
                    call.request(1);
                }
            }
        }

        private void evict() {
            synchronized (ConsumerService.this) {
                endAndRemove(EtcdError.TOO_MANY_REQUESTS.toStatus());
            }
        }

        @Override
        public void onNext(AcknowledgeRequest request) {
            synchronized (ConsumerService.this) {
                if (!isOpen) {
                    return;
                }
                Status result = apply(request);
                if (result.isOk()) {
                    call.onNext(AcknowledgeResponse.getDefaultInstance());
                    wantsRequest = true;
                    requestNext();
                } else {
                    endAndRemove(result);
                }
                writer().write();
            }
        }

        @GuardedBy("ConsumerService.this")
        private Status apply(AcknowledgeRequest request) {
            lease = request.getLease();
            if (account == null) {
                payer = principals.payerFor(callAccount.tenant());
                process = new ConsumerAck.Consumer(request.getProcess(), 0).name();
                // All consumers of a tenant count as one connection, so they leave room for its calls.
                account =
                        memory.open(callAccount.tenant(), ConsumerService.this).evictableBy(this::evict);
                if (!account.tryCharge(CONSUMER_BYTES)) {
                    return EtcdError.TOO_MANY_REQUESTS.toStatus();
                }
            }
            for (Position position : request.getPositionsList()) {
                if (position.getPrefix().isEmpty() || position.getPrefix().size() > MAX_PREFIX_BYTES) {
                    return Status.INVALID_ARGUMENT.withDescription(
                            "a prefix must be 1 to " + MAX_PREFIX_BYTES + " bytes long");
                }
                if (position.getRevision() < 0) {
                    return Status.INVALID_ARGUMENT.withDescription("a revision must not be negative");
                }
                if (!move(position, account)) {
                    return EtcdError.TOO_MANY_REQUESTS.toStatus();
                }
            }
            if (id == null && !request.getMore()) {
                id = new ConsumerId(callAccount.tenant(), request.getConsumer());
                ConsumerStream earlier = byId.put(id, this);
                if (earlier != null) {
                    earlier.endAndRemove(
                            Status.ABORTED.withDescription("replaced by a newer stream with the same consumer ID"));
                }
            }
            return Status.OK;
        }

        /** Returns false if the tenant has no room for the position. */
        @GuardedBy("ConsumerService.this")
        private boolean move(Position reported, Account charged) {
            Position before = positions.get(reported.getPrefix());
            long bytes = POSITION_BYTES + 2L * reported.getPrefix().size();
            if (reported.getLeft()) {
                if (before != null) {
                    writer().move(process, positions.remove(before.getPrefix()), null);
                    charged.release(bytes);
                }
                return true;
            }
            if (before == null && !charged.tryCharge(bytes)) {
                return false;
            }
            // A copy, because the reported one may keep unknown fields, or the buffer of the whole request.
            ByteString prefix =
                    before == null ? ByteString.copyFrom(reported.getPrefix().toByteArray()) : before.getPrefix();
            Position after = Position.newBuilder()
                    .setPrefix(prefix)
                    .setRevision(reported.getRevision())
                    .setPreserving(reported.getPreserving())
                    .build();
            writer().move(process, positions.put(after.getPrefix(), after), after);
            return true;
        }

        /** A consumer that sends nothing must still be removed when it loses its permission. */
        void checkPermissions(AuthState auth) {
            synchronized (ConsumerService.this) {
                Tenant tenant = callAccount.tenant();
                UserPermissions granted = auth.permissionsOf(tenant.kind() == Tenant.Kind.USER ? tenant.name() : "");
                if (auth.isEnabled()
                        && !positions.keySet().stream()
                                .allMatch(prefix ->
                                        granted.allows(Access.WRITE, KeyRange.prefix(Bytes.fromByteString(prefix))))) {
                    endAndRemove(Status.ABORTED.withDescription("the user's permissions have changed"));
                }
            }
        }

        /** After a rejection, the client writes its own keys, and logs the error if that fails. */
        void tick(Map<Tenant, Map<ByteString, Status>> rejectionsByPayer) {
            synchronized (ConsumerService.this) {
                Map<ByteString, Status> rejections = rejectionsByPayer.getOrDefault(payer, Map.of());
                Optional<Status> rejection = rejections.isEmpty()
                        ? Optional.empty()
                        : positions.keySet().stream()
                                .filter(rejections::containsKey)
                                .findAny()
                                .map(rejections::get);
                if (rejection.isPresent()
                        || (account != null && !payer.equals(principals.payerFor(callAccount.tenant())))) {
                    endAndRemove(rejection.orElse(
                            Status.ABORTED.withDescription("the quota of the client address has changed")));
                    return;
                }
                ticksWithoutStream += isOpen ? 0 : 1;
                ticksWithoutLease =
                        account == null || member.applied().leases().exists(lease) ? 0 : ticksWithoutLease + 1;
                if (ticksWithoutStream > LINGER_TICKS || ticksWithoutLease >= TICKS_WITHOUT_LEASE) {
                    endAndRemove(EtcdError.LEASE_NOT_FOUND.toStatus());
                }
            }
        }

        void end(Status status) {
            synchronized (ConsumerService.this) {
                if (isOpen) {
                    isOpen = false;
                    call.onError(status.asRuntimeException());
                }
            }
        }

        private void endAndRemove(Status status) {
            synchronized (ConsumerService.this) {
                end(status);
                remove();
            }
        }

        @GuardedBy("ConsumerService.this")
        private void remove() {
            consumers.remove(this);
            byId.remove(id, this);
            positions.values().forEach(position -> writer().move(process, position, null));
            positions.clear();
            if (account != null) {
                account.close();
            }
        }

        @Override
        public void onCompleted() {
            synchronized (ConsumerService.this) {
                if (isOpen) {
                    isOpen = false;
                    call.onCompleted();
                    remove();
                    writer().write();
                }
            }
        }

        @Override
        public void onError(Throwable broken) {
            synchronized (ConsumerService.this) {
                isOpen = false;
                if (positions.isEmpty()) {
                    remove();
                }
            }
        }
    }
}
