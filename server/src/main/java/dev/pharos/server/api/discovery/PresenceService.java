package dev.pharos.server.api.discovery;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.formats.registry.Presence;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.network.DisconnectDetector;
import dev.pharos.server.network.Http2Call;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.pharospb.AttendRequest;
import dev.pharos.wire.proto.pharospb.AttendResponse;
import dev.pharos.wire.proto.pharospb.InstancesGrpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the process of a registered instance may have ended, long before its lease expires (ADR 51).
 *
 * <pre>
 * stream open --breaks--&gt; absent --grace period--&gt; no member has a stream for the lease --&gt; records are marked
 * </pre>
 *
 * <p>This is only a shortcut. If a write is rejected, or this member stops, the lease expires as usual. A mark that
 * arrives late or by mistake is removed by its instance, which watches its own record.
 *
 * <p>Each tenant has at most one batch in progress, so that it can neither flood the log nor delay other tenants.
 * Thread-safe.
 */
public final class PresenceService extends InstancesGrpc.InstancesImplBase {
    public static final long TICK_MILLIS = 100;

    private static final System.Logger LOG = System.getLogger(PresenceService.class.getName());
    /** How long a client may take to reappear. Ticks are counted, because time also passes while this member stalls. */
    private static final int GRACE_TICKS = 5;

    private static final long PEER_TIMEOUT_MILLIS = 600;
    private static final int MAX_BATCH = 1024;

    private final MemberContext member;
    private final PeerClient peers;
    private final DelegatedPrincipals principals;
    private final InstanceMarker marker;
    private final PortProber prober = new PortProber();

    @GuardedBy("this")
    private final SetMultimap<Long, Attendance> streams = HashMultimap.create();

    /** By payer and lease, oldest first. Only existing leases are added, which limits the size. */
    @GuardedBy("this")
    private final Map<Tenant, Map<Long, Absence>> absences = new HashMap<>();

    @GuardedBy("this")
    private final Set<Tenant> busy = new HashSet<>();

    @GuardedBy("this")
    private long ticks;

    private volatile boolean isStopping;

    private record Absence(Presence presence, long dueTick) {}

    public PresenceService(
            KvOperations kv, PeerClient peers, TenantQuotas quotas, FairExecutor readers, int maxTxnOperations) {
        this.member = kv.member();
        this.peers = peers;
        this.principals = new DelegatedPrincipals(member, quotas);
        this.marker = new InstanceMarker(kv, readers, maxTxnOperations);
    }

    @Override
    public StreamObserver<AttendRequest> attend(StreamObserver<AttendResponse> call) {
        return new Attendance(
                (ServerCallStreamObserver<AttendResponse>) call,
                ChargedCall.currentAccount().tenant(),
                Optional.ofNullable(Http2Call.current()).map(Http2Call::disconnectDetector));
    }

    /** Returns whether a client holds a stream for the lease at this member. */
    public synchronized boolean isAttended(long lease) {
        return streams.containsKey(lease);
    }

    private synchronized void add(Attendance stream) {
        streams.put(stream.lease, stream);
    }

    private synchronized void remove(Attendance stream) {
        streams.remove(stream.lease, stream);
    }

    private synchronized void onBroken(Attendance stream) {
        if (streams.remove(stream.lease, stream) && !stream.isCancelledByClient() && isAbandoned(stream.lease)) {
            addAbsence(stream, Presence.SUSPECT);
            detach(stream.hasCrashed().thenAccept(hasCrashed -> {
                if (hasCrashed) {
                    addAbsence(stream, Presence.CRASHED);
                }
            }));
        }
    }

    /** Starts the grace period of a lease again, also if the lease was already marked. */
    private synchronized void addAbsence(Attendance stream, Presence presence) {
        Map<Long, Absence> own =
                absences.computeIfAbsent(principals.payerFor(stream.tenant), payer -> new LinkedHashMap<>());
        own.remove(stream.lease);
        own.put(stream.lease, new Absence(presence, ticks + GRACE_TICKS));
    }

    private boolean isAbandoned(long lease) {
        return !isStopping && !isAttended(lease) && member.applied().leases().exists(lease);
    }

    public void tick() {
        takeDueBatches()
                .forEach((payer, batch) -> whenDone(
                        attendedElsewhere(batch.keySet()).thenCompose(attended -> {
                            batch.keySet().removeIf(lease -> attended.contains(lease) || !isAbandoned(lease));
                            return marker.mark(principals.principalOf(payer, Rpc.ATTEND), batch);
                        }),
                        (done, failure) -> onBatchEnded(payer, failure)));
    }

    private synchronized Map<Tenant, Map<Long, Presence>> takeDueBatches() {
        ticks++;
        Map<Tenant, Map<Long, Presence>> batches = new HashMap<>();
        for (Map.Entry<Tenant, Map<Long, Absence>> own : absences.entrySet()) {
            Map<Long, Presence> batch = busy.contains(own.getKey()) ? Map.of() : takeDue(own.getValue());
            if (!batch.isEmpty()) {
                batches.put(own.getKey(), batch);
            }
        }
        absences.values().removeIf(Map::isEmpty);
        busy.addAll(batches.keySet());
        return batches;
    }

    @GuardedBy("this")
    private Map<Long, Presence> takeDue(Map<Long, Absence> own) {
        Map<Long, Presence> batch = new HashMap<>();
        for (var each = own.entrySet().iterator(); each.hasNext() && batch.size() < MAX_BATCH; each.remove()) {
            Map.Entry<Long, Absence> next = each.next();
            if (next.getValue().dueTick() > ticks) {
                break;
            }
            if (isAbandoned(next.getKey())) {
                batch.put(next.getKey(), next.getValue().presence());
            }
        }
        return batch;
    }

    /** A member that does not respond is of no use to a client either, so it counts as having no streams. */
    private CompletableFuture<Set<Long>> attendedElsewhere(Set<Long> leases) {
        CompletableFuture<Set<Long>> all = CompletableFuture.completedFuture(Set.of());
        for (ClusterMember other : member.applied().cluster().state().sorted()) {
            if (other.id() != member.memberId()) {
                all = all.thenCombine(
                        peers.attended(other, leases)
                                .orTimeout(PEER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                                .exceptionally(unknown -> Set.of()),
                        Sets::union);
            }
        }
        return all;
    }

    private synchronized void onBatchEnded(Tenant payer, @Nullable Throwable failure) {
        busy.remove(payer);
        if (failure != null) {
            LOG.log(System.Logger.Level.DEBUG, "cannot mark the absent instances of {0}: {1}", payer, failure);
        }
    }

    /** Ends all streams without marking their instances. */
    public void stop() {
        List<Attendance> open;
        synchronized (this) {
            isStopping = true;
            open = List.copyOf(streams.values());
        }
        open.forEach(stream -> stream.end(EtcdError.STOPPED.toStatus()));
    }

    /** One stream. Its monitor is taken before that of the service. */
    private final class Attendance implements StreamObserver<AttendRequest> {
        private final ServerCallStreamObserver<AttendResponse> call;
        private final Tenant tenant;
        private final Optional<DisconnectDetector> client;
        private volatile long lease;
        private volatile boolean isDirect;
        private volatile boolean isProxied;

        @GuardedBy("this")
        private boolean isEnded;

        @GuardedBy("this")
        private int requests;

        Attendance(ServerCallStreamObserver<AttendResponse> call, Tenant tenant, Optional<DisconnectDetector> client) {
            this.call = call;
            this.tenant = tenant;
            this.client = client;
            call.setOnCloseHandler(() -> remove(this));
            call.setOnCancelHandler(() -> onBroken(this));
        }

        /** A client that changes its member cancels the stream. A proxy does the same for a client that has crashed. */
        boolean isCancelledByClient() {
            return !isProxied && client.filter(DisconnectDetector::isOpen).isPresent();
        }

        /** A living client cancels its streams before it closes a connection. */
        CompletableFuture<Boolean> hasCrashed() {
            DisconnectDetector.State state = client.filter(end -> isDirect)
                    .map(DisconnectDetector::state)
                    .orElse(DisconnectDetector.State.NOT_CLOSED);
            return client.flatMap(DisconnectDetector::address)
                    .filter(address -> state == DisconnectDetector.State.RESET)
                    .map(address ->
                            prober.isRefused(tenant, address.getAddress(), () -> marker.firstInstanceOf(tenant, lease)))
                    .orElseGet(() -> CompletableFuture.completedFuture(state == DisconnectDetector.State.SHUT_DOWN));
        }

        @Override
        public synchronized void onNext(AttendRequest request) {
            isDirect = request.getDirect();
            isProxied = requests > 0 && !isDirect;
            if (++requests > 2 || request.getLease() == 0 || (lease != 0 && lease != request.getLease())) {
                end(Status.INVALID_ARGUMENT.withDescription("a stream has one or two requests, for the same lease"));
            } else if (!isEnded) {
                lease = request.getLease();
                add(this);
                AttendResponse.Builder response = AttendResponse.newBuilder();
                client.flatMap(DisconnectDetector::address)
                        .ifPresent(address -> response.setIp(
                                        ByteString.copyFrom(address.getAddress().getAddress()))
                                .setPort(address.getPort()));
                call.onNext(response.build());
            }
            if (isStopping) {
                end(EtcdError.STOPPED.toStatus());
            }
        }

        @Override
        public void onCompleted() {
            end(Status.OK);
        }

        @Override
        public void onError(Throwable cancelled) {}

        synchronized void end(Status status) {
            if (!isEnded) {
                isEnded = true;
                remove(this);
                if (status.isOk()) {
                    call.onCompleted();
                } else {
                    call.onError(status.asRuntimeException());
                }
            }
        }
    }
}
