package dev.pharos.server.chaos;

import com.google.protobuf.ByteString;
import dev.pharos.server.chaos.LeaseRecords.Lease;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A client that grants, renews and revokes leases, and attaches keys to them and detaches them, one request at a time.
 */
final class LeaseClient implements Runnable {
    static final String PREFIX = "lease/";
    private static final Lease NONE = new Lease(0, LeaseRecords.SHORTEST_TTL);
    private static final long LEASES_OF_A_CYCLE = 1_000_000;

    private final int cycle;
    private final ConnectionSource source;
    private final WriteRecords writeRecords;
    private final LeaseRecords leaseRecords;
    private final RequestCounter counter;
    private final SplittableRandom random;
    private final List<Lease> own = new ArrayList<>();
    private final List<String> keys = new ArrayList<>();
    private int sequence;

    LeaseClient(
            int cycle,
            ConnectionSource source,
            ClientRecords records,
            RequestCounter counter,
            SplittableRandom random) {
        this.cycle = cycle;
        this.source = source;
        this.writeRecords = records.writeRecords();
        this.leaseRecords = records.leaseRecords();
        this.counter = counter;
        this.random = random;
    }

    @Override
    public void run() {
        boolean isServed = true;
        while (isServed && !counter.isOver()) {
            try {
                act();
                counter.oneMore();
            } catch (StatusRuntimeException rejected) {
                counter.rejected(rejected);
                isServed = source.staysOpen(rejected);
            }
        }
    }

    private void act() {
        int dice = random.nextInt(100);
        if (own.isEmpty() || dice < 30) {
            grant();
        } else if (dice < 45) {
            renew(any(own));
        } else if (dice < 80) {
            put(PREFIX + cycle + "/" + sequence, any(own));
        } else if (dice < 90 && !keys.isEmpty()) {
            put(any(keys), random.nextBoolean() ? NONE : any(own));
        } else {
            revoke(any(own));
        }
    }

    private <T> T any(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    private void grant() {
        long id = cycle * LEASES_OF_A_CYCLE + ++sequence;
        long ttl = random.nextInt(3) == 0 ? LeaseRecords.SHORTEST_TTL : 600 + random.nextInt(3_000);
        Lease lease = leaseRecords.asking(id, ttl);
        own.add(lease);
        source.connection()
                .lease()
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
        lease.granted();
    }

    /** A missing lease is only an error if it can't have ended. */
    private void renew(Lease lease) {
        boolean mustExist = lease.mustExist();
        long askedNanos = System.nanoTime();
        if (SingleLeaseRenewal.ask(source.connection().renewals(), lease.id()) > 0) {
            lease.renewed(askedNanos);
        } else if (mustExist) {
            leaseRecords.surprise("lease " + lease.id() + " was not found to be renewed");
        }
    }

    private void put(String key, Lease lease) {
        String value = "l" + cycle + "." + sequence++;
        writeRecords.sending(key, value);
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease.id())
                .build();
        try {
            long revision = source.connection().kv().put(request).getHeader().getRevision();
            writeRecords.acknowledge(key, value, revision);
            keys.add(key);
        } catch (StatusRuntimeException rejected) {
            passOnUnlessNotFound(lease, rejected);
        }
    }

    private void revoke(Lease lease) {
        boolean mustExist = lease.mustExist();
        lease.revoking();
        try {
            source.connection()
                    .lease()
                    .leaseRevoke(
                            LeaseRevokeRequest.newBuilder().setID(lease.id()).build());
            lease.revoked();
        } catch (StatusRuntimeException rejected) {
            passOnUnlessNotFound(lease, rejected);
            if (mustExist) {
                leaseRecords.surprise("lease " + lease.id() + " was not found to be revoked");
            }
        }
    }

    /** Ignores the error if the lease may have ended. */
    private void passOnUnlessNotFound(Lease lease, StatusRuntimeException rejected) {
        if (!isNotFound(rejected)) {
            throw rejected;
        }
        leaseRecords.notFound(lease);
    }

    private static boolean isNotFound(StatusRuntimeException rejected) {
        return rejected.getStatus().getCode() == Status.Code.NOT_FOUND;
    }
}
