package dev.pharos.server.api.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.observation.usage.Usage;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Counts one call for {@code pharos top}: a unary call when its outcome is known, a stream continuously. A request is
 * attributed to the first key that it may write, or else to the first key that it reads. The {@link WriteRecorder}
 * counts the actual writes. Thread-safe.
 */
final class CallUsage implements Rpc.Footprint {
    /** The responses of a stream are counted together until they have this size. */
    private static final long MAX_UNCOUNTED_BYTES = 4096;

    private final TrafficMeter meter;
    private final Rpc rpc;
    private final Account account;
    private final String address;
    private final boolean isUnary;

    @GuardedBy("this")
    private @Nullable Object request;

    @GuardedBy("this")
    private Usage sums = new Usage();

    @GuardedBy("this")
    private boolean isCounted = true;

    @GuardedBy("this")
    private Bytes key = Bytes.EMPTY;

    @GuardedBy("this")
    private boolean isKeyWritten;

    CallUsage(TrafficMeter meter, Rpc rpc, Account account, String address, boolean isUnary) {
        this.meter = meter;
        this.rpc = rpc;
        this.account = account;
        this.address = address;
        this.isUnary = isUnary;
    }

    /**
     * @param isAllowed whether the caller has the permission; unauthorized clients must not choose the names in the
     *     tables
     */
    synchronized void onRequest(Object message, boolean isAllowed) {
        sums.add(Measure.CALLS, 1);
        request = isAllowed ? message : null;
        isCounted = false;
        if (!isUnary) {
            count();
        }
    }

    synchronized void onResponse(Object message, long bytes) {
        isCounted = false;
        sums.add(Measure.BYTES_READ, bytes);
        if (message instanceof WatchCall.WatchResponseMessage watch
                && watch.message().isCanceled()
                && watch.message().cancelReason().startsWith(ErrorExplanation.QUOTA_EXCEEDED)) {
            sums.set(Measure.REJECTED, 1);
            count();
        } else if (!isUnary && sums.get(Measure.BYTES_READ) >= MAX_UNCOUNTED_BYTES) {
            count();
        }
    }

    /** A denied watch does not end its stream. */
    synchronized void onWatchEnded(Status status) {
        if (status.getCode() == Status.Code.PERMISSION_DENIED) {
            onClose(status);
            count();
        }
    }

    synchronized void onClose(Status status) {
        if (status.getCode() == Status.Code.PERMISSION_DENIED) {
            sums.set(Measure.DENIED, 1);
            isCounted = false;
        }
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                || EtcdError.TOO_MANY_REQUESTS.message().equals(status.getDescription())) {
            sums.set(Measure.REJECTED, 1);
            isCounted = false;
        }
    }

    /** Counts the remaining usage. Called on the event loop, because all writes wait for the threads that respond. */
    synchronized void count() {
        if (isCounted) {
            return;
        }
        if (request != null) {
            rpc.visit(request, this);
        }
        if (sums.get(Measure.REJECTED) > 0) {
            meter.onRejection();
        }
        Bytes countedKey = key;
        Usage counted = sums;
        meter.count(table -> addTo(table, countedKey, counted));
        sums = new Usage();
        request = null;
        key = Bytes.EMPTY;
        isKeyWritten = false;
        isCounted = true;
    }

    private void addTo(UsageTable table, Bytes countedKey, Usage counted) {
        if (!countedKey.isEmpty()) {
            table.addToKey(countedKey.toByteString(), counted);
        }
        Tenant tenant = account.tenant();
        table.addToClient(tenant.kind() == Tenant.Kind.USER ? tenant.name() : "", address, counted);
    }

    @Override
    public synchronized void readKeys(KeyRange keys) {
        key = key.isEmpty() ? keys.key() : key;
    }

    @Override
    public synchronized void writeKeys(KeyRange keys) {
        key = isKeyWritten ? key : keys.key();
        isKeyWritten = true;
    }
}
