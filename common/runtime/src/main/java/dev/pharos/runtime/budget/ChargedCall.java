package dev.pharos.runtime.budget;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call whose memory is charged to its tenant: the call itself, its current request, and the responses of a
 * stream that the client hasn't read. A stream isn't ready while its tenant has too many unread responses. Thread-safe.
 */
public final class ChargedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    /** Explains a rejection because of {@link #keepsTooManyConnections}. */
    public static final String TOO_MANY_CLOSED =
            "this client has closed too many connections whose calls are still in progress; retry in a few seconds";

    /** The objects of an open call, with a short request. */
    private static final int CALL_BYTES = 2560;

    private static final int INCLUDED_REQUEST_BYTES = 512;

    /** The largest headers, and the largest decoded request, that may use the reserve. */
    private static final int MAX_RELEASE_BYTES = 64 * 1024;

    /** A Raft node accepts this many pending proposals. No tenant may use all of them, whatever the heap size. */
    private static final int MAX_UNARY_CALLS = 50_000;

    /** A stream is ready until it has this much to send, as with gRPC's own threshold. */
    private static final int WINDOW_BYTES = 32 * 1024;

    /** The buffer and the objects of a response that waits to be sent. */
    private static final int RESPONSE_OVERHEAD_BYTES = 1024;

    /** How long a stream must have waited before it can be reset, in checks, most of which are a second apart. */
    private static final int STALLED_CHECKS = 36;

    private static final Context.Key<ChargedCall<?, ?>> CURRENT = Context.key("charged call");

    /**
     * The memory of all calls of a server.
     *
     * @param calls heap memory for open calls and what they hold
     * @param releases the reserve for calls that release something although their share is full
     * @param closedConnections heap memory for the closed connections that cancelled calls keep
     * @param unsent native memory for the responses of streams
     * @param responseBytes returns the length of a response
     */
    public record Budgets(
            FairBudget calls,
            FairBudget releases,
            FairBudget closedConnections,
            FairBudget unsent,
            ToLongFunction<Object> responseBytes) {}

    /**
     * The transport of a call.
     *
     * @param connection null for a call inside the process, or if the connection is gone
     * @param loop the event loop of the connection
     * @param reset ends the call and drops its unsent responses, on the loop; null for a call inside the process
     */
    public record Transport(
            @Nullable Channel connection,
            ScheduledExecutorService loop,
            @Nullable Runnable reset) {
        private boolean isInProcess() {
            return reset == null;
        }
    }

    /**
     * Streams, waiting calls and other calls count as three connections. The calls that end a wait can thus continue
     * when the waits, or the streams of a proxy, have filled their share.
     */
    private record UnaryCalls(Object connection, boolean mayWait) {}

    private final Budgets budgets;
    private final Transport transport;

    /** Identifies the share of the call's connection. */
    private final Object connection;

    private final Tenant closedConnectionPayer;
    private final Account memory;
    private final boolean mayRelease;
    private final boolean renewsLeases;

    /** Null unless the share had no room for this call. */
    @GuardedBy("this")
    private @Nullable Account reserve;

    /** Null for a call with one response. */
    private final @Nullable ResponseStream stream;

    @GuardedBy("this")
    private long requestBytes;

    /** The transport and the {@link #retain retainers}. */
    @GuardedBy("this")
    private int references = 1;

    @GuardedBy("this")
    private boolean isClosed;

    /** Null unless work continues after the end of the call. */
    @GuardedBy("this")
    private @Nullable ClosedConnectionCharge connectionCharge;

    public ChargedCall(ServerCall<Q, A> call, Tenant tenant, Budgets budgets, Transport transport) {
        super(call);
        this.budgets = budgets;
        this.transport = transport;
        this.connection = Objects.requireNonNullElse(transport.connection(), call);
        this.closedConnectionPayer = tenant.closedConnections();
        boolean isUnary = call.getMethodDescriptor().getType().serverSendsOneMessage();

        Optional<Rpc> rpc = Rpc.named(call.getMethodDescriptor().getFullMethodName());
        boolean mayWait = rpc.isPresent() && rpc.get().has(Rpc.Trait.WAITS);
        this.mayRelease = rpc.isPresent() && rpc.get().mayRelease();
        this.renewsLeases = rpc.orElse(null) == Rpc.LEASE_KEEP_ALIVE && !tenant.isAnonymous();
        this.memory = budgets.calls().open(tenant, isUnary ? new UnaryCalls(connection, mayWait) : connection);
        this.stream = isUnary ? null : new ResponseStream();
    }

    /**
     * Lets the call be evicted when its process is short of memory. Call it before {@link #tryAdmit}.
     *
     * @param end closes the call with a status. If responses may be waiting for the client, its stream is reset instead
     */
    public void evictableBy(Runnable end) {
        Runnable evict = () -> {
            Runnable reset = transport.reset();
            (reset != null && (stream != null || isClosed()) ? reset : end).run();
        };
        memory.evictableBy(() -> {
            if (!transport.loop().isShutdown()) {
                transport.loop().execute(evict);
            }
        });
    }

    /** Returns the call that this thread handles, if there is one. */
    public static Optional<ChargedCall<?, ?>> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /**
     * Returns the account of the call that this thread handles, for memory that a service holds until the call ends.
     */
    public static Account currentAccount() {
        return current().map(ChargedCall::account).orElseGet(FairBudget::unlimited);
    }

    /** Returns a context in which this call is the current one. */
    public Context addTo(Context context) {
        return context.withValue(CURRENT, this);
    }

    public Account account() {
        return memory;
    }

    /** Charges for the open call. If the tenant has no room for it, the caller must close the call. */
    public boolean tryAdmit(Metadata headers) {
        long callBytes = Math.max(CALL_BYTES, stream == null ? budgets.calls().capacityBytes() / MAX_UNARY_CALLS : 0);
        long headerBytes = heapBytesOf(headers);
        return (!keepsTooManyConnections() && memory.tryCharge(callBytes + headerBytes))
                || tryChargeReserve(CALL_BYTES + headerBytes);
    }

    public long heapBytesOf(Metadata headers) {
        long bytes = Objects.requireNonNullElse(getAuthority(), "").length();
        for (byte[] part : InternalMetadata.serialize(headers)) {
            bytes += 2L * part.length + 16;
        }
        return bytes;
    }

    /**
     * Returns whether the caller's earlier calls keep more closed connections than its share allows. That never holds
     * up renewals, because a fleet that has lost all its connections at once must not lose its leases, too.
     */
    public boolean keepsTooManyConnections() {
        return !renewsLeases && budgets.closedConnections().isOverdrawnBy(closedConnectionPayer);
    }

    private synchronized boolean tryChargeReserve(long bytes) {
        if (!mayRelease || bytes > MAX_RELEASE_BYTES || memory.tenant().isAnonymous()) {
            return false;
        }
        if (reserve == null) {
            reserve = budgets.releases().open(memory.tenant(), connection);
        }
        return reserve.tryCharge(bytes);
    }

    /**
     * Charges for a request in place of the previous one. Short requests are never rejected, so that a tenant without
     * room can still renew its leases.
     *
     * @param heapBytes the heap size of the parsed request
     * @param isRelease whether the request releases something; only asked if the share is full
     */
    public synchronized boolean tryHoldRequest(long heapBytes, BooleanSupplier isRelease) {
        long growth = Math.max(0, heapBytes - INCLUDED_REQUEST_BYTES) - requestBytes;
        if (growth < 0) {
            memory.release(-growth);
        } else if (reserve != null || (growth > 0 && !memory.tryCharge(growth))) {
            return tryChargeReserve(growth) && isRelease.getAsBoolean();
        }
        requestBytes += growth;
        return true;
    }

    /** Charges another tenant from now on. */
    public void moveTo(Tenant tenant) {
        memory.moveTo(tenant);
        if (stream != null) {
            stream.unsent.moveTo(tenant);
        }
    }

    /** Keeps the charges until {@link #release}, for work that continues after the client cancels the call. */
    public synchronized void retain() {
        references++;
    }

    /** Keeps the charges until a wait has ended. A stream must use this for each wait that refers to the call. */
    public void retainUntil(CompletionStage<?> wait) {
        retain();
        wait.whenComplete((result, failure) -> release());
    }

    public synchronized void release() {
        if (--references == 0) {
            memory.close();
            if (reserve != null) {
                reserve.close();
            }
            if (connectionCharge != null) {
                connectionCharge.removeCall();
                connectionCharge = null;
            }
        }
    }

    /** Returns the listener that gRPC must get in place of the service's, so that the charges end with the call. */
    public Listener<Q> listen(Listener<Q> service) {
        if (stream != null) {
            stream.start(service);
        }
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onReady() {
                if (stream == null || stream.hasBecomeReady()) {
                    super.onReady();
                }
            }

            @Override
            public void onCancel() {
                onEnd();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                onEnd();
                super.onComplete();
            }
        };
    }

    private synchronized void onEnd() {
        isClosed = true;
        release();
        if (references > 0 && !transport.isInProcess()) {
            connectionCharge = ClosedConnectionCharge.of(transport.connection());
            connectionCharge.addCall(budgets.closedConnections(), closedConnectionPayer);
        }
        if (stream != null) {
            stream.end();
        }
    }

    public synchronized boolean isClosed() {
        return isClosed;
    }

    @Override
    public boolean isReady() {
        return stream == null ? super.isReady() : stream.isReady();
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (stream != null) {
            stream.add(budgets.responseBytes().applyAsLong(message));
        }
        super.sendMessage(message);
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        isClosed = true;
        super.close(ErrorExplanation.shorten(status), trailers);
    }

    /**
     * Counts the responses since gRPC last had nothing to send, because gRPC reports nothing else about its buffers.
     */
    private final class ResponseStream {
        final Account unsent = budgets.unsent().open(memory.tenant(), connection);

        @GuardedBy("ChargedCall.this")
        private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(10), Duration.ofSeconds(1));

        @GuardedBy("ChargedCall.this")
        private Listener<Q> service = new Listener<>() {};

        @GuardedBy("ChargedCall.this")
        private @Nullable Future<?> nextCheck;

        @GuardedBy("ChargedCall.this")
        private long unsentBytes;

        @GuardedBy("ChargedCall.this")
        private long chargedBytes;

        @GuardedBy("ChargedCall.this")
        private int stalledChecks;

        @GuardedBy("ChargedCall.this")
        private boolean isAwaited = true;

        @GuardedBy("ChargedCall.this")
        private boolean isEnded;

        ResponseStream() {
            setOnReadyThreshold(1);
        }

        void start(Listener<Q> listener) {
            synchronized (ChargedCall.this) {
                service = listener;
            }
        }

        void add(long bytes) {
            synchronized (ChargedCall.this) {
                if (chargedBytes == 0) {
                    stalledChecks = 0;
                }
                unsentBytes += bytes;
                chargedBytes += bytes + RESPONSE_OVERHEAD_BYTES;
                unsent.charge(bytes + RESPONSE_OVERHEAD_BYTES);
                if (unsentBytes >= WINDOW_BYTES) {
                    scheduleCheck();
                }
            }
        }

        boolean isReady() {
            synchronized (ChargedCall.this) {
                boolean isWritable = transport.isInProcess() ? delegate().isReady() : unsentBytes < WINDOW_BYTES;
                boolean hasRoom = !isClosed && isWritable && !unsent.isOverdrawn();
                if (!hasRoom) {
                    isAwaited = true;
                    scheduleCheck();
                }
                return hasRoom;
            }
        }

        /** Returns whether the service is waiting for the stream, and the stream is now ready. */
        boolean hasBecomeReady() {
            synchronized (ChargedCall.this) {
                if (chargedBytes > 0 && delegate().isReady()) {
                    unsent.release(chargedBytes);
                    chargedBytes = 0;
                    unsentBytes = 0;
                }
                if (!isAwaited || !isReady()) {
                    return false;
                }
                isAwaited = false;
                backoff.reset();
                return true;
            }
        }

        /** Other streams free memory without notifying this stream, so a waiting stream polls. */
        @GuardedBy("ChargedCall.this")
        private void scheduleCheck() {
            if (nextCheck == null && !isEnded && !transport.loop().isShutdown()) {
                nextCheck = transport
                        .loop()
                        .schedule(this::check, backoff.nextDelay().toNanos(), TimeUnit.NANOSECONDS);
            }
        }

        /** A client may stop reading indefinitely, unless its tenant needs the memory. */
        private void check() {
            Runnable next = null;
            synchronized (ChargedCall.this) {
                nextCheck = null;
                if (hasBecomeReady()) {
                    Listener<Q> waiting = service;
                    next = waiting::onReady;
                } else if (chargedBytes > 0) {
                    next = ++stalledChecks >= STALLED_CHECKS && unsent.isOverdrawn() ? transport.reset() : null;
                    scheduleCheck();
                }
            }
            if (next != null) {
                next.run();
            }
        }

        void end() {
            synchronized (ChargedCall.this) {
                isEnded = true;
                unsent.close();
                if (nextCheck != null) {
                    nextCheck.cancel(false);
                }
            }
        }
    }
}
