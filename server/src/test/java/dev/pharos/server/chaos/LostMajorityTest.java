package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseStatus;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code --force-new-cluster}: two of three members lose their disks permanently, and the third one continues
 * alone.
 */
@Timeout(300)
@Tag("long")
class LostMajorityTest {
    private static final int KEYS = 50;
    private static final long LEASE = 77;
    private static final String FORCE = "--force-new-cluster";

    /**
     * The number of log writes that a start survives before it is killed, from before the membership changes until
     * after them. Data that is written but not synced survives the process, so kills after the sync would have the same
     * result.
     */
    private static final int MAX_SYNCS = 5;

    @TempDir
    private Path folder;

    private final List<TestServerProcess> running = new ArrayList<>();

    @AfterEach
    void stop() {
        running.forEach(TestServerProcess::close);
    }

    private List<ServerSettings> three() {
        List<ServerSettings> plain = List.of(
                ServerSettings.in(folder.resolve("a")),
                ServerSettings.in(folder.resolve("b")),
                ServerSettings.in(folder.resolve("c")));
        String all = plain.stream()
                .map(each -> each.folder().getFileName() + "=" + each.peerUrl())
                .collect(Collectors.joining(","));
        return plain.stream()
                .map(each ->
                        each.withFlags("--name", each.folder().getFileName().toString(), "--initial-cluster", all))
                .toList();
    }

    private void startAll(List<ServerSettings> members) {
        members.forEach(member -> running.add(TestServerProcess.launch(member)));
        for (TestServerProcess server : running) {
            assertThat(server.becomesReady()).as(server::describe).isTrue();
        }
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static long fill(ServerSettings member) {
        try (PlainGrpcConnection connection =
                new PlainGrpcConnection(member.ports().client())) {
            connection
                    .lease()
                    .leaseGrant(LeaseGrantRequest.newBuilder()
                            .setID(LEASE)
                            .setTTL(3600)
                            .build());
            long revision = 0;
            for (int i = 0; i < KEYS; i++) {
                PutRequest put = PutRequest.newBuilder()
                        .setKey(bytes("key" + i))
                        .setValue(bytes("value" + i))
                        .setLease(i % 2 == 0 ? LEASE : 0)
                        .build();
                revision = connection.kv().put(put).getHeader().getRevision();
            }
            return revision;
        }
    }

    /** The data that a member must keep when it continues alone. */
    private record Held(RangeResponse keys, List<LeaseStatus> leases, long clusterId, long memberId) {
        static Held by(ServerSettings member) {
            try (PlainGrpcConnection connection =
                    new PlainGrpcConnection(member.ports().client())) {
                RangeResponse keys = connection
                        .kv()
                        .range(RangeRequest.newBuilder()
                                .setKey(bytes("key"))
                                .setRangeEnd(bytes("kez"))
                                .build());
                var header = keys.getHeader();
                return new Held(
                        keys.toBuilder().clearHeader().build(),
                        connection
                                .lease()
                                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                                .getLeasesList(),
                        header.getClusterId(),
                        header.getMemberId());
            }
        }
    }

    @Test
    void the_third_goes_on_alone_with_everything_and_serves_the_same_cluster() {
        List<ServerSettings> members = three();
        startAll(members);
        long revision = fill(members.get(1));
        Held before = Held.by(members.get(0));
        running.forEach(TestServerProcess::kill9);

        ServerSettings survivor = members.get(0);
        TestServerProcess alone = TestServerProcess.start(survivor.withFlags(FORCE));
        running.add(alone);
        assertThat(Held.by(survivor)).isEqualTo(before);
        assertAlone(survivor, revision);

        alone.kill9();
        TestServerProcess later = TestServerProcess.start(survivor);
        running.add(later);
        assertThat(Held.by(survivor)).isEqualTo(before);
        assertThat(later.terminate()).as(later::describe).isEqualTo(143);
    }

    /** Checks that the cluster has one member, and that the next revision follows the last one. */
    private static void assertAlone(ServerSettings survivor, long revision) {
        try (PlainGrpcConnection connection =
                new PlainGrpcConnection(survivor.ports().client())) {
            List<Member> members = connection
                    .cluster()
                    .memberList(
                            MemberListRequest.newBuilder().setLinearizable(true).build())
                    .getMembersList();
            assertThat(members).hasSize(1);
            assertThat(members.get(0).getPeerURLsList()).containsExactly(survivor.peerUrl());
            assertThat(members.get(0).getName()).isEqualTo("a");
            assertThat(connection
                            .maintenance()
                            .status(StatusRequest.getDefaultInstance())
                            .getLeader())
                    .isEqualTo(members.get(0).getID());
            PutRequest put = PutRequest.newBuilder().setKey(bytes("other")).build();
            assertThat(connection.kv().put(put).getHeader().getRevision()).isGreaterThan(revision);
        }
    }

    @Test
    void killed_at_any_write_of_such_a_start_it_goes_on_from_there() {
        List<ServerSettings> members = three();
        startAll(members);
        long revision = fill(members.get(2));
        Held before = Held.by(members.get(0));
        running.forEach(TestServerProcess::kill9);

        ServerSettings survivor = members.get(0);
        int killed = 0;
        for (int syncs = 0; syncs < MAX_SYNCS; syncs++) {
            String term = syncs == 0 ? "panic" : syncs + "*off->panic";
            TestServerProcess attempt =
                    TestServerProcess.launch(survivor.withFlags(FORCE).failpoint("walBeforeSync", term));
            running.add(attempt);
            killed += attempt.becomesReady() ? 0 : 1;
            attempt.close();
        }
        assertThat(killed).as("starts that were killed in the middle").isPositive();
        running.add(TestServerProcess.start(survivor.withFlags(FORCE)));
        assertThat(Held.by(survivor)).isEqualTo(before);
        assertAlone(survivor, revision);
    }
}
