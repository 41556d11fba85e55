package dev.pharos.server.api.grpc;

import com.google.protobuf.ByteString;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.observation.usage.Usage;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import dev.pharos.wire.internal.budget.FairBudget.Account;
import dev.pharos.wire.internal.budget.Quota;
import dev.pharos.wire.internal.budget.Tenant;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.pharospb.ClaimRequest;
import dev.pharos.wire.proto.pharospb.ClaimResponse;
import dev.pharos.wire.proto.pharospb.TurnRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.ProclaimRequest;
import dev.pharos.wire.proto.v3electionpb.ResignRequest;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts one call for {@code pharos top}: a unary one when its outcome is known, a stream as it goes. A request counts
 * for the first key that it writes, or else reads, and each put for its own key. Thread-safe.
 */
final class CallUsage {
    /** The responses of a stream are counted together until they have this size. */
    private static final long MAX_UNCOUNTED_BYTES = 4096;

    private static final ByteString SLASH = ByteString.copyFromUtf8("/");

    private final TrafficMeter meter;
    private final Account account;
    private final String address;
    private final boolean isUnary;

    private @Nullable Object request;
    private Usage sums = new Usage();
    private boolean isCounted = true;
    private Status.Code code = Status.Code.OK;
    private List<Put> puts = List.of();
    private ByteString key = ByteString.EMPTY;

    private record Put(ByteString key, long bytes) {}

    CallUsage(TrafficMeter meter, Account account, String address, boolean isUnary) {
        this.meter = meter;
        this.account = account;
        this.address = address;
        this.isUnary = isUnary;
    }

    /** @param isAllowed whether the caller has the permission; strangers must not choose the names in the tables */
    synchronized void onRequest(Object message, boolean isAllowed) {
        sums.add(Measure.CALLS, 1);
        request = isAllowed ? message : null;
        isCounted = false;
        if (!isUnary) {
            count();
        }
    }

    synchronized void onResponse(Object message, long bytes) {
        if (message instanceof TxnResponse response && request instanceof TxnRequest txn) {
            request = null;
            examine(txn, response);
        } else if (message instanceof ClaimResponse claims
                && claims.getClaimsCount() == 0
                && request instanceof ClaimRequest claim) {
            request = null;
            read(claim.getName().concat(SLASH));
        }
        isCounted = false;
        sums.add(Measure.BYTES_READ, bytes);
        if (message instanceof WatchCall.WatchResponseMessage watch
                && watch.message().isCanceled()
                && watch.message().cancelReason().startsWith(Quota.EXCEEDED)) {
            sums.set(Measure.REFUSED, 1);
            count();
        } else if (!isUnary && sums.get(Measure.BYTES_READ) >= MAX_UNCOUNTED_BYTES) {
            count();
        }
    }

    synchronized void onClose(Status status) {
        code = status.getCode();
        if (code == Status.Code.RESOURCE_EXHAUSTED) {
            sums.set(Measure.REFUSED, 1);
            isCounted = false;
        }
    }

    /** Counts what is left. Called on the event loop, because all writes wait for the threads that respond. */
    synchronized void count() {
        if (isCounted) {
            return;
        }
        if (request != null) {
            examine(request);
        }
        // The write of a client that gives up may be applied all the same.
        if (code != Status.Code.OK && code != Status.Code.CANCELLED) {
            sums.set(Measure.WRITES, 0);
            puts = List.of();
        }
        if (sums.get(Measure.REFUSED) > 0) {
            meter.onRefusal();
        }
        meter.count(this::addTo);
        sums = new Usage();
        request = null;
        puts = List.of();
        key = ByteString.EMPTY;
        isCounted = true;
    }

    private void addTo(UsageTable table) {
        long bytes = 0;
        for (Put put : puts) {
            bytes += put.bytes();
            if (put.key().equals(key)) {
                sums.add(Measure.BYTES_WRITTEN, put.bytes());
            } else {
                table.addToKey(put.key(), Usage.of(Measure.BYTES_WRITTEN, put.bytes()));
            }
        }
        if (!key.isEmpty()) {
            table.addToKey(key, sums);
        }
        sums.set(Measure.BYTES_WRITTEN, bytes);
        Tenant tenant = account.tenant();
        table.addToClient(tenant.kind() == Tenant.Kind.USER ? tenant.name() : "", address, sums);
    }

    private void examine(Object message) {
        if (message instanceof PutRequest put) {
            put(put.getKey(), put.getValue());
        } else if (message instanceof RangeRequest range) {
            read(range.getKey());
        } else if (message instanceof TxnRequest txn) {
            examine(txn, TxnResponse.newBuilder().setSucceeded(true).build());
        } else if (message instanceof DeleteRangeRequest deletion) {
            write(deletion.getKey());
        } else if (message instanceof LeaseGrantRequest || message instanceof LeaseRevokeRequest) {
            write(ByteString.EMPTY);
        } else if (message instanceof WatchRequest watch) {
            read(watch.getCreateRequest().getKey());
        } else if (message instanceof TurnRequest turn) {
            read(turn.getKey());
        } else if (message instanceof ClaimRequest claim) {
            write(claim.getName().concat(SLASH));
        } else if (message instanceof LockRequest lock) {
            put(lock.getName().concat(SLASH), ByteString.EMPTY);
        } else if (message instanceof UnlockRequest unlock) {
            write(unlock.getKey());
        } else if (message instanceof CampaignRequest campaign) {
            put(campaign.getName().concat(SLASH), campaign.getValue());
        } else if (message instanceof ProclaimRequest proclaim) {
            put(proclaim.getLeader().getKey(), proclaim.getValue());
        } else if (message instanceof ResignRequest resign) {
            write(resign.getLeader().getKey());
        }
    }

    /** @param response says which branches were taken, as far as it is known */
    private void examine(TxnRequest txn, TxnResponse response) {
        List<RequestOp> taken = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        for (int i = 0; i < taken.size(); i++) {
            RequestOp operation = taken.get(i);
            ResponseOp result =
                    i < response.getResponsesCount() ? response.getResponses(i) : ResponseOp.getDefaultInstance();
            switch (operation.getRequestCase()) {
                case REQUEST_PUT -> examine(operation.getRequestPut());
                case REQUEST_RANGE -> examine(operation.getRequestRange());
                case REQUEST_DELETE_RANGE -> examine(operation.getRequestDeleteRange());
                case REQUEST_TXN -> examine(operation.getRequestTxn(), result.getResponseTxn());
                case REQUEST_NOT_SET -> {}
            }
        }
        if (txn.getCompareCount() > 0) {
            read(txn.getCompare(0).getKey());
        }
    }

    private void read(ByteString readKey) {
        key = key.isEmpty() ? readKey : key;
    }

    private void write(ByteString writtenKey) {
        if (sums.get(Measure.WRITES) == 0) {
            sums.set(Measure.WRITES, 1);
            key = writtenKey;
        }
    }

    private void put(ByteString writtenKey, ByteString value) {
        write(writtenKey);
        if (puts.isEmpty()) {
            puts = new ArrayList<>(2);
        }
        puts.add(new Put(writtenKey, (long) writtenKey.size() + value.size()));
    }
}
