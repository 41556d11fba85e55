package dev.pharos.server.several;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.blackbox.WatchRecorder;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import io.grpc.Status;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares Pharos with etcd on the calls that are waiting on a follower while something goes wrong. */
@Timeout(240)
@Tag("long")
@Tag("etcd")
class WaitingCallsTest {
    private static final String[] TIMEOUTS = {"--heartbeat-interval=50", "--election-timeout=500"};

    /** Longer than each timeout after which a member turns away the clients that have asked for it. */
    private static final Duration OUTAGE = Duration.ofSeconds(8);

    private static ProcessCluster etcd;
    private static ProcessCluster pharos;

    enum Fault {
        LOST_QUORUM,
        HUNG_DISK,
        EXPIRED_LEASE
    }

    @BeforeAll
    static void start(@TempDir(factory = MemoryFolder.class) Path folder) {
        EtcdProcess.requireInstalled();
        etcd = new ProcessCluster(folder);
        pharos = new ProcessCluster(folder);
        etcd.found(Stream.generate(() -> etcd.make(Program.ETCD, TIMEOUTS))
                .limit(3)
                .toList());
        pharos.found(Stream.generate(() -> pharos.make(Program.PHAROS, TIMEOUTS))
                .limit(3)
                .toList());
    }

    @AfterAll
    static void stop() {
        Stream.of(etcd, pharos).filter(cluster -> cluster != null).forEach(ProcessCluster::close);
    }

    @ParameterizedTest
    @EnumSource
    void waiting_calls_end_as_in_etcd(Fault fault) throws Exception {
        try (Waiters expected = new Waiters(etcd, fault);
                Waiters actual = new Waiters(pharos, fault)) {
            expected.begin();
            actual.begin();
            if (fault != Fault.EXPIRED_LEASE) {
                Future<?> read = expected.startRead();
                Future<?> ownRead = actual.startRead();
                assertThatThrownBy(() -> actual.lock.get(OUTAGE.toSeconds(), TimeUnit.SECONDS))
                        .isInstanceOf(TimeoutException.class);
                assertThat(List.of(Waiters.stateOf(read), Waiters.stateOf(ownRead)))
                        .as("the fault has an effect")
                        .doesNotContain("succeeds");
            }

            List<String> outcomes = expected.end();
            assertThat(outcomes).contains("during the fault: lock waits, campaign waits, watch waits");
            assertThat(actual.end()).isEqualTo(outcomes);
        }
    }

    /** A lock, a campaign and a watch, which wait on one follower behind the keys of a holder. */
    private static final class Waiters implements AutoCloseable {
        private final ProcessCluster cluster;
        private final Fault fault;
        private final ClusterProcessMember member;
        private final long holder;
        private final long waiter;
        private final Future<?> lock;
        private final Future<?> campaign;
        private final WatchRecorder watch;
        private final List<Process> tracers = new ArrayList<>();

        Waiters(ProcessCluster cluster, Fault fault) throws Exception {
            this.cluster = cluster;
            this.fault = fault;
            member = cluster.follower();
            holder = grant(600);
            lock(holder).get();
            campaign(holder).get();
            waiter = grant(fault == Fault.EXPIRED_LEASE ? 3 : 600);
            lock = lock(waiter);
            campaign = campaign(waiter);
            Await.until("both calls wait", () -> keys() == 4);
            watch = WatchRecorder.open(member.connection());
            watch.create(WatchCreateRequest.newBuilder().setKey(copyFromUtf8("watched")));
        }

        private long grant(long ttl) {
            return member.connection()
                    .lease()
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttl).build())
                    .getID();
        }

        private ListenableFuture<?> lock(long lease) {
            return LockGrpc.newFutureStub(member.connection().channel())
                    .lock(LockRequest.newBuilder()
                            .setName(copyFromUtf8(fault + "/lock"))
                            .setLease(lease)
                            .build());
        }

        private ListenableFuture<?> campaign(long lease) {
            return ElectionGrpc.newFutureStub(member.connection().channel())
                    .campaign(CampaignRequest.newBuilder()
                            .setName(copyFromUtf8(fault + "/election"))
                            .setLease(lease)
                            .build());
        }

        private long keys() {
            RangeRequest all = ClusterProcessMember.one(fault + "/")
                    .setRangeEnd(copyFromUtf8(fault + "0"))
                    .build();
            return Await.answer("a read", () -> member.connection().kv().range(all))
                    .getCount();
        }

        Future<?> startRead() {
            return KVGrpc.newFutureStub(member.connection().channel())
                    .range(ClusterProcessMember.one("other").build());
        }

        void begin() throws Exception {
            switch (fault) {
                case LOST_QUORUM -> cluster.runningBut(member).forEach(ClusterProcessMember::pause);
                case HUNG_DISK -> {
                    hangSyncs();
                    Await.answer(
                            "a write without the member",
                            () -> cluster.runningBut(member).get(0).put("other", ""));
                }
                case EXPIRED_LEASE -> Await.until("the lease expires", () -> keys() == 2);
            }
        }

        /** Syncs continue when strace ends. */
        private void hangSyncs() throws Exception {
            Process strace = new ProcessBuilder(
                            Prerequisites.program("strace").toString(),
                            "--follow-forks",
                            "--output=/dev/null",
                            "--trace=fsync,fdatasync",
                            "--inject=fsync,fdatasync:delay_enter=600s",
                            "--attach=" + member.process().pid())
                    .start();
            tracers.add(strace);
            BufferedReader messages = strace.errorReader();
            String first = String.valueOf(messages.readLine());
            Prerequisites.require(first.contains("attached"), "the permission to trace processes: " + first);
        }

        /** Ends the fault, lets the holder go, and returns what the clients have seen. */
        List<String> end() throws Exception {
            List<String> seen = new ArrayList<>();
            seen.add("during the fault: lock %s, campaign %s, watch %s"
                    .formatted(stateOf(lock), stateOf(campaign), watch.isQuiet() ? "waits" : "does not wait"));
            heal();
            Await.answer("a write", () -> member.put("watched", "after"));
            seen.add("event: " + watch.events(1).get(0).getKv().getValue().toStringUtf8());
            seen.add("afterwards: lock %s, campaign %s, %d keys".formatted(stateOf(lock), stateOf(campaign), keys()));
            member.connection()
                    .lease()
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(holder).build());
            // The check of the lease is missing in etcd 3.4's lock service, and in the elections of all versions.
            if (fault != Fault.EXPIRED_LEASE) {
                seen.add("at their turn: lock %s, campaign %s".formatted(outcomeOf(lock), outcomeOf(campaign)));
            }
            seen.add(keys() + " keys remain");
            return seen;
        }

        private static String stateOf(Future<?> call) throws Exception {
            return call.isDone() ? outcomeOf(call) : "waits";
        }

        private static String outcomeOf(Future<?> call) throws Exception {
            try {
                call.get(30, TimeUnit.SECONDS);
                return "succeeds";
            } catch (ExecutionException failure) {
                return "fails with " + Status.fromThrowable(failure);
            }
        }

        private void heal() {
            tracers.forEach(strace -> strace.destroyForcibly().onExit().join());
            cluster.heal();
        }

        @Override
        public void close() {
            watch.close();
            heal();
        }
    }
}
