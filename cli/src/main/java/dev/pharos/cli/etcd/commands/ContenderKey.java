package dev.pharos.cli.etcd.commands;

import com.google.protobuf.ByteString;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.client.internal.watch.WatchQueue;
import dev.pharos.client.lease.AsyncLeases;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareResult;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareTarget;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.mvccpb.Event;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A key in the queue for a lock or an election. It is attached to a lease that is kept alive, and the contender with
 * the oldest key owns the lock. The keys have the format of etcd's {@code concurrency} package, so that its clients and
 * this program share one queue.
 */
final class ContenderKey implements AutoCloseable {
    private static final long POLL_MILLIS = 100;

    /** For a TTL of 0 or less. */
    private static final long DEFAULT_TTL_SECONDS = 60;

    private final RunningCommand command;
    private final Client client;
    private final String prefix;
    private final String key;
    private final KeepAliveLease lease;

    /** The create revision of the key; 0 before it exists. */
    private long revision;

    private ContenderKey(RunningCommand command, String name, KeepAliveLease lease) throws InterruptedException {
        this.command = command;
        this.client = command.client();
        this.lease = lease;
        this.prefix = name + "/";
        this.key = prefix + EtcdNumberFormat.hex(lease.id());
    }

    static ContenderKey create(RunningCommand command, String name, long ttlSeconds) throws InterruptedException {
        Duration ttl = Duration.ofSeconds(ttlSeconds > 0 ? ttlSeconds : DEFAULT_TTL_SECONDS);
        AsyncLeases leases = command.client().leases().async().withTimeout(command.unlimited());
        return new ContenderKey(command, name, command.await(leases.keepAlive(ttl)));
    }

    String key() {
        return key;
    }

    long revision() {
        return revision;
    }

    /** Whether the lease may have expired, and the key with it. */
    boolean isLost() {
        return lease.state() == LeaseState.LOST;
    }

    /** Creates the key, and so enters the queue. Keeps an existing one. */
    void put(String value) throws InterruptedException {
        ByteString bytes = ByteText.byteString(key);
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(bytes)
                        .setTarget(CompareTarget.CREATE)
                        .setResult(CompareResult.EQUAL)
                        .setCreateRevision(0))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(bytes)
                                .setValue(ByteText.byteString(value))
                                .setLease(lease.id())))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(bytes)))
                .build();
        TxnResponse result = command.await(client.rpc().kv().txn(request, command.unlimited()));
        revision = result.getSucceeded()
                ? result.getHeader().getRevision()
                : result.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
    }

    /**
     * Waits until no older key is left.
     *
     * @throws ExitException if the program is interrupted or the lease is lost; the key is deleted then
     */
    void acquire(ShutdownSignals signals) throws InterruptedException {
        boolean reached = false;
        try {
            Optional<RangeResponse> before = predecessor();
            while (before.isPresent()) {
                awaitDeletion(before.get(), signals);
                before = predecessor();
            }
            if (isLost() || get().getKvsCount() == 0) {
                throw ExitException.error(EtcdError.LOCK_SESSION_EXPIRED.message());
            }
            reached = true;
        } finally {
            if (!reached) {
                delete();
            }
        }
    }

    /** The next older key; empty if this one is the oldest. */
    private Optional<RangeResponse> predecessor() throws InterruptedException {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteText.byteString(prefix))
                .setRangeEnd(KeyRangeArguments.prefix(prefix).rangeEnd())
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(1)
                .setMaxCreateRevision(revision - 1)
                .build();
        RangeResponse result = command.await(client.rpc().kv().range(request, command.unlimited()));
        return result.getKvsCount() == 0 ? Optional.empty() : Optional.of(result);
    }

    private void awaitDeletion(RangeResponse before, ShutdownSignals signals) throws InterruptedException {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(before.getKvs(0).getKey())
                .setStartRevision(before.getHeader().getRevision())
                .build();
        try (WatchQueue watchQueue = client.rpc().watchQueue()) {
            watchQueue.open(request);
            boolean isThere = true;
            while (isThere) {
                if (signals.isReceived()) {
                    throw ExitException.error(EtcdError.CONTEXT_CANCELED.message());
                }
                if (isLost()) {
                    throw ExitException.error(EtcdError.LOCK_SESSION_EXPIRED.message());
                }
                Optional<WatchNotification> delivery = watchQueue.take(POLL_MILLIS, TimeUnit.MILLISECONDS);
                // The end of the watch ends the wait, too: the caller then reads the queue again.
                isThere = delivery.isEmpty() || !(delivery.get().isEnd() || isDeletion(delivery.get()));
            }
        }
    }

    private static boolean isDeletion(WatchNotification notification) {
        return notification.response().stream()
                .flatMap(response -> response.getEventsList().stream())
                .anyMatch(event -> event.getType() == Event.EventType.DELETE);
    }

    /** Reads the key. */
    RangeResponse get() throws InterruptedException {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(ByteText.byteString(key)).build();
        return command.await(client.rpc().kv().range(request, command.unlimited()));
    }

    /** Waits until the program is interrupted or the lease is lost. Returns whether it was interrupted. */
    boolean awaitShutdownOrLoss(ShutdownSignals signals) throws InterruptedException {
        while (!signals.isReceived() && !isLost()) {
            Thread.sleep(POLL_MILLIS);
        }
        return signals.isReceived();
    }

    /** Deletes the key, and so leaves the queue or releases the lock. If that fails, the lease expires later. */
    void delete() throws InterruptedException {
        DeleteRangeRequest request =
                DeleteRangeRequest.newBuilder().setKey(ByteText.byteString(key)).build();
        command.await(client.rpc().kv().delete(request, command.timeout()));
    }

    @Override
    public void close() {
        lease.stopRenewal();
    }
}
