package dev.pharos.server.chaos;

import com.google.protobuf.ByteString;
import dev.pharos.server.chaos.LeaseRecords.Lease;
import dev.pharos.server.chaos.WriteRecords.Acknowledged;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Compares the data of an idle server with what its clients know. For one use by one thread. */
final class StoreVerification {
    private static final ByteString MIN_KEY = ByteString.copyFrom(new byte[1]);

    /** The remaining TTL is rounded down to seconds, and a new leader extends leases by the time of an election. */
    private static final long SLACK_SECONDS = 2;

    private final long startedNanos;
    private final PlainGrpcConnection connection;
    private final ClientRecords records;
    private final ServerHistory history;
    private final SplittableRandom random;
    private final List<String> broken = new ArrayList<>();

    /**
     * Creates the check.
     *
     * @param startedNanos the earliest time at which leases may have begun to count down
     */
    StoreVerification(
            long startedNanos,
            PlainGrpcConnection connection,
            ClientRecords records,
            ServerHistory history,
            SplittableRandom random) {
        this.startedNanos = startedNanos;
        this.connection = connection;
        this.records = records;
        this.history = history;
        this.random = random;
    }

    /** Checks a cluster with a single member, and returns a description of each problem. */
    List<String> run() {
        checkStore();
        checkHistory();
        checkAddress();
        checkLeases();
        return broken;
    }

    /** Checks the data of one member of a cluster, and returns a description of each problem. */
    List<String> runOfMember() {
        checkStore();
        checkLeaseList();
        return broken;
    }

    /** Checks what any member of a cluster can answer, and returns a description of each problem. */
    List<String> runOfCluster() {
        checkHistory();
        checkLeases();
        return broken;
    }

    private void checkStore() {
        long compactRevision = checkCompaction();
        checkRevision();
        checkStates(Math.max(1, compactRevision));
        checkHashes(compactRevision);
    }

    private void checkHistory() {
        checkAcknowledged();
        checkNothingIsInvented();
    }

    private void checkLeases() {
        records.leaseRecords().all().forEach(this::checkLease);
        broken.addAll(records.leaseRecords().surprises());
    }

    private void checkLeaseList() {
        Set<Long> told = new HashSet<>();
        connection
                .lease()
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                .getLeasesList()
                .forEach(lease -> told.add(lease.getID()));
        for (Lease lease : records.leaseRecords().all()) {
            if (lease.mustExist() && !told.contains(lease.id())) {
                broken.add("not in the list of leases: " + lease.id());
            }
            if (lease.mustBeGone() && told.contains(lease.id())) {
                broken.add("still in the list of leases: " + lease.id());
            }
        }
    }

    private long checkCompaction() {
        long told = hash(0).getCompactRevision();
        if (!records.compactionRecords().mayBe(told)) {
            broken.add("compacted at " + told + " although "
                    + records.compactionRecords().acknowledged() + " is the highest that was acknowledged");
        }
        records.compactionRecords().confirm(told);
        return told;
    }

    private void checkRevision() {
        long revision = header();
        if (revision < records.writeRecords().highestRevision()) {
            broken.add("the revision went back from " + records.writeRecords().highestRevision() + " to " + revision);
        }
    }

    private long header() {
        return connection
                .kv()
                .range(RangeRequest.newBuilder().setKey(MIN_KEY).build())
                .getHeader()
                .getRevision();
    }

    private void checkAcknowledged() {
        for (Acknowledged one : records.writeRecords().acknowledged()) {
            boolean isThere = history.at(one.revision()).stream()
                    .anyMatch(event -> event.getKv().getKey().toStringUtf8().equals(one.key())
                            && (one.value() == null
                                    ? !ServerHistory.isPut(event)
                                    : ServerHistory.isPut(event)
                                            && event.getKv()
                                                    .getValue()
                                                    .toStringUtf8()
                                                    .equals(one.value())));
            if (!isThere) {
                broken.add("acknowledged and lost: " + one + "; there is " + history.at(one.revision()));
            }
        }
    }

    private void checkNothingIsInvented() {
        Set<String> puts = new HashSet<>();
        for (Event event : history.events()) {
            String key = event.getKv().getKey().toStringUtf8();
            String value = event.getKv().getValue().toStringUtf8();
            if (ServerHistory.isPut(event)) {
                if (!records.writeRecords().wasSent(key, value)) {
                    broken.add("never sent: " + ServerHistory.describe(event));
                }
                if (!puts.add(key + "=" + value)) {
                    broken.add("carried out twice: " + ServerHistory.describe(event));
                }
            }
            if (ServerHistory.revisionOf(event) > history.examinedRevision()) {
                checkRelatedEvents(event, key, value);
            }
        }
        history.examined();
    }

    private void checkRelatedEvents(Event event, String key, String value) {
        if (ServerHistory.isPut(event)) {
            checkPartner(event, key, value);
        } else if (!records.writeRecords().wasDeleted(key)) {
            checkEndOfLease(event);
        }
    }

    private void checkPartner(Event event, String key, String value) {
        if (key.startsWith(PairClient.PREFIX)) {
            long partners = history.at(ServerHistory.revisionOf(event)).stream()
                    .filter(other -> other.getKv().getValue().toStringUtf8().equals(value))
                    .count();
            if (partners != 2) {
                broken.add("half of a transaction: " + ServerHistory.describe(event));
            }
        }
    }

    /** An expired or revoked lease deletes all its keys in one revision, in order, and nothing else changes in it. */
    private void checkEndOfLease(Event event) {
        long at = ServerHistory.revisionOf(event);
        long id = history.pairAt(event.getKv().getKey().toStringUtf8(), at - 1)
                .map(KeyValue::getLease)
                .orElse(0L);
        if (id == 0 || !records.leaseRecords().find(id).map(Lease::mayEnd).orElse(false)) {
            broken.add("deleted by nobody: " + ServerHistory.describe(event) + ", lease " + id);
            return;
        }
        List<ByteString> expected = keysOf(id, at - 1);
        List<ByteString> gone =
                history.at(at).stream().map(one -> one.getKv().getKey()).toList();
        if (!expected.equals(gone)) {
            broken.add("lease " + id + " had " + expected + " and took " + gone + " with it at " + at);
        }
    }

    private List<ByteString> keysOf(long lease, long at) {
        return history.stateAt(LeaseClient.PREFIX, at).stream()
                .filter(pair -> pair.getLease() == lease)
                .map(KeyValue::getKey)
                .toList();
    }

    private void checkStates(long oldest) {
        checkState(0);
        checkState(oldest);
        for (int i = 0; i < 3; i++) {
            checkState(random.nextLong(oldest, history.revision() + 1));
        }
        if (oldest > 1) {
            expectCompacted(random.nextLong(1, oldest));
        }
    }

    /** Leases may expire during the check, so the response is compared with the state at the revision in its header. */
    private void checkState(long revision) {
        var answer = connection
                .kv()
                .range(RangeRequest.newBuilder()
                        .setKey(MIN_KEY)
                        .setRangeEnd(MIN_KEY)
                        .setRevision(revision)
                        .build());
        long at = revision == 0 ? answer.getHeader().getRevision() : revision;
        if (at > history.revision()) {
            return;
        }
        List<KeyValue> expected = history.stateAt(at);
        if (!answer.getKvsList().equals(expected)) {
            broken.add("at " + at + " there are " + difference(expected, answer.getKvsList()));
        }
    }

    private static String difference(List<KeyValue> expected, List<KeyValue> got) {
        Map<String, KeyValue> left = new TreeMap<>();
        expected.forEach(pair -> left.put(pair.getKey().toStringUtf8(), pair));
        List<String> differences = new ArrayList<>();
        for (KeyValue pair : got) {
            KeyValue other = left.remove(pair.getKey().toStringUtf8());
            if (!pair.equals(other)) {
                differences.add(pair + " instead of " + other);
            }
        }
        return got.size() + " pairs, not " + expected.size() + "; wrong " + differences + ", missing " + left.keySet();
    }

    private void expectCompacted(long revision) {
        try {
            checkState(revision);
            broken.add("revision " + revision + " is compacted and can be read");
        } catch (StatusRuntimeException rejected) {
            if (rejected.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                broken.add("revision " + revision + " is compacted, and reading it says " + rejected.getStatus());
            }
        }
    }

    private void checkHashes(long compactRevision) {
        checkHash(0, compactRevision);
        checkHash(history.revision(), compactRevision);
        // At the compact revision itself, the hash is the one from before the compaction.
        if (compactRevision < history.revision()) {
            checkHash(random.nextLong(Math.max(1, compactRevision + 1), history.revision() + 1), compactRevision);
        }
    }

    private void checkHash(long revision, long compactRevision) {
        HashKVResponse told = hash(revision);
        if (told.getHashRevision() <= history.revision()
                && told.getHash() != history.hashAt(told.getHashRevision(), compactRevision)) {
            broken.add("the hash at " + told.getHashRevision() + ", compacted at " + compactRevision + ", is "
                    + Integer.toUnsignedString(told.getHash()) + " and should be "
                    + Integer.toUnsignedString(history.hashAt(told.getHashRevision(), compactRevision)));
        }
    }

    private HashKVResponse hash(long revision) {
        return connection
                .maintenance()
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
    }

    private void checkAddress() {
        MemberListResponse told = connection
                .cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
        String url = told.getMembers(0).getPeerURLs(0);
        if (told.getMembersCount() != 1
                || told.getMembers(0).getPeerURLsCount() != 1
                || !records.urlRecords().mayBe(url)) {
            broken.add("the member should be at one of " + records.urlRecords() + ": " + told);
        }
        records.urlRecords().confirm(url);
    }

    private void checkLease(Lease lease) {
        LeaseTimeToLiveResponse told = connection
                .lease()
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                        .setID(lease.id())
                        .setKeys(true)
                        .build());
        boolean exists = told.getGrantedTTL() != 0;
        if (lease.mustBeGone() && exists) {
            broken.add("revoked and there: " + told);
        }
        if (lease.mustExist() && !exists) {
            broken.add("granted and gone: " + told);
        }
        if (exists && !lease.expires()) {
            checkTimes(lease, told);
            Set<ByteString> expected = new HashSet<>(keysOf(lease.id(), history.revision()));
            if (!expected.equals(new HashSet<>(told.getKeysList()))) {
                broken.add("lease " + lease.id() + " has " + told.getKeysList() + " and not " + expected);
            }
        }
    }

    private void checkTimes(Lease lease, LeaseTimeToLiveResponse told) {
        long elapsed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos);
        if (told.getGrantedTTL() != lease.ttl()
                || told.getTTL() < lease.ttl() - elapsed - SLACK_SECONDS
                || told.getTTL() > lease.ttl() + SLACK_SECONDS) {
            broken.add("granted " + lease.ttl() + " seconds, started " + elapsed + " seconds ago: " + told);
        }
    }
}
