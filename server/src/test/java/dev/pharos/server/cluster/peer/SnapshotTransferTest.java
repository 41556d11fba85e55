package dev.pharos.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.transport.Transport.SnapshotDelivery;
import dev.pharos.server.cluster.peer.connection.SnapshotHeaderCodec;
import dev.pharos.server.network.RawConnection;
import dev.pharos.testkit.await.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SnapshotTransferTest {
    private static final Envelope ENVELOPE = new Envelope(1, 2, 3);
    private static final InstallSnapshot REQUESTED =
            new InstallSnapshot(ENVELOPE, new Snapshot(new EntryId(2, 30), Membership.ofVoters(1, 2), Payload.EMPTY));
    private static final String STARTED = "begun at 3/40";

    private final TestMember one = TestMember.start(1);
    private final TestMember two = TestMember.start(2);
    private final RecordingSnapshotDelivery delivery = new RecordingSnapshotDelivery();

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    void a_snapshot_arrives_with_the_metadata_of_its_body() {
        TestMember.introduce(one, two);
        one.network.sendSnapshot(REQUESTED, delivery);
        assertThat(two.inbox.next()).isEqualTo(new InstallSnapshot(ENVELOPE, InMemorySnapshots.NEWEST));
        assertThat(delivery.next()).isEqualTo("delivered");
        assertThat(two.snapshots.fates).containsExactly(STARTED, "complete with 10000000");
        assertThat(one.snapshots.closed.get()).isEqualTo(1);
        one.events.await("snapshot sent 2");
        two.events.await("snapshot arrived 1 10000000");
    }

    @Test
    void snapshots_are_sent_in_both_directions_beside_messages() {
        TestMember.connect(one, two);
        RecordingSnapshotDelivery back = new RecordingSnapshotDelivery();
        one.network.sendSnapshot(REQUESTED, delivery);
        two.network.sendSnapshot(new InstallSnapshot(new Envelope(2, 1, 3), REQUESTED.snapshot()), back);
        for (int i = 0; i < 100; i++) {
            one.network.send(SampleRaftMessages.append(1, 2, i));
        }
        assertThat(delivery.next()).isEqualTo("delivered");
        assertThat(back.next()).isEqualTo("delivered");
        assertThat(two.inbox.next(101))
                .contains(new InstallSnapshot(ENVELOPE, InMemorySnapshots.NEWEST), SampleRaftMessages.append(1, 2, 99));
    }

    @Test
    void a_failing_source_aborts_the_snapshot() {
        TestMember.introduce(one, two);
        one.snapshots.sourceFailsAt = 5_000_000;
        one.network.sendSnapshot(REQUESTED, delivery);
        assertThat(delivery.next()).isEqualTo("failed");
        two.events.await("snapshot failed 1 the sender closed the connection");
        assertThat(two.snapshots.fates).containsExactly(STARTED, "aborted");
        assertThat(two.inbox.isEmpty()).isTrue();
        one.events.await("snapshot not sent 2 sending failed: the source broke");
        assertThat(one.inbox.losses()).isPositive();
    }

    @Test
    void a_failed_request_does_not_make_a_connected_member_unreachable_for_good() {
        TestMember.connect(one, two);
        one.snapshots.sourceFailsAt = 5_000_000;
        one.network.sendSnapshot(REQUESTED, delivery);
        one.events.await("inactive 2 a snapshot transfer failed");

        one.events.await("active 2", one.events.count("inactive 2") + 1);
    }

    @Test
    void a_body_with_a_wrong_length_aborts_the_snapshot() {
        TestMember.introduce(one, two);
        one.snapshots.announcedBytes = 10_000_001;
        one.network.sendSnapshot(REQUESTED, delivery);
        assertThat(delivery.next()).isEqualTo("failed");
        two.events.await("snapshot failed 1 the sender closed the connection");
        assertThat(two.snapshots.fates).containsExactly(STARTED, "aborted");
    }

    @Test
    void a_failing_sink_stops_the_sender() {
        TestMember.introduce(one, two);
        one.snapshots.bodyBytes = 100_000_000;
        two.snapshots.sinkFailsAt = 1_000_000;
        one.network.sendSnapshot(REQUESTED, delivery);
        assertThat(delivery.next()).isEqualTo("failed");
        two.events.await("snapshot failed 1 the disk is full");
        assertThat(two.snapshots.fates).containsExactly(STARTED, "aborted");
        assertThat(one.snapshots.written.get()).isLessThan(100_000_000);
        assertThat(two.inbox.isEmpty()).isTrue();
    }

    @Test
    @Tag("long")
    void a_slow_sink_slows_the_sender_down() {
        TestMember.introduce(one, two);
        one.snapshots.bodyBytes = 60_000_000;
        two.snapshots.sinkNanosPerPiece = 1_000_000;
        one.network.sendSnapshot(REQUESTED, delivery);
        long lead = 0;
        while (delivery.isOpen()) {
            lead = Math.max(lead, one.snapshots.written.get() - two.snapshots.taken.get());
        }
        assertThat(delivery.next()).isEqualTo("delivered");
        assertThat(lead).isLessThan(30_000_000);
    }

    @Test
    void a_snapshot_to_an_unreachable_member_fails() {
        one.network.sendSnapshot(REQUESTED, delivery);
        assertThat(delivery.next()).isEqualTo("failed");
        one.setMembers(2, "http://127.0.0.1:1");
        one.network.sendSnapshot(REQUESTED, delivery);
        assertThat(delivery.next()).isEqualTo("failed");
        assertThat(one.snapshots.closed.get()).isEqualTo(1);
    }

    @Test
    void a_closed_connection_aborts_the_snapshot() throws Exception {
        RawConnection sender = post(100);
        two.events.await("arriving 1");
        sender.close();
        two.events.await("snapshot failed 1 the sender closed the connection");
        assertThat(two.snapshots.fates).containsExactly(STARTED, "aborted");
    }

    @Test
    void a_newer_snapshot_replaces_a_stalled_one() throws Exception {
        TestMember.introduce(one, two);
        try (RawConnection hanging = post(100)) {
            two.events.await("arriving 1");
            one.network.sendSnapshot(REQUESTED, delivery);
            assertThat(delivery.next()).isEqualTo("delivered");
            two.events.await("snapshot failed 1 the sender started another transfer");
            assertThat(hanging.readThrough("\r\n")).contains("500");
        }
        assertThat(two.snapshots.fates)
                .containsExactlyInAnyOrder(STARTED, STARTED, "aborted", "complete with 10000000");
    }

    @Test
    void closing_the_network_fails_each_transfer_once() {
        TestMember.introduce(one, two);
        two.snapshots.sinkNanosPerPiece = 20_000_000;
        one.snapshots.bodyBytes = 60_000_000;
        for (int i = 0; i < 4; i++) {
            one.network.sendSnapshot(REQUESTED, delivery);
        }
        two.events.await("arriving 1");
        one.network.close();
        for (int i = 0; i < 4; i++) {
            assertThat(delivery.next()).isEqualTo("failed");
        }
        assertThat(delivery.isOpen()).isTrue();
        one.network.sendSnapshot(REQUESTED, delivery);
        assertThat(delivery.next()).isEqualTo("failed");
    }

    @Test
    void snapshots_can_not_be_sent_as_messages() {
        TestMember.connect(one, two);
        assertThatThrownBy(() -> one.network.send(REQUESTED)).isInstanceOf(IllegalArgumentException.class);
        one.network.send(new TimeoutNow(ENVELOPE));
        assertThat(two.inbox.next()).isEqualTo(new TimeoutNow(ENVELOPE));
    }

    /** Starts a request whose body never ends. */
    private RawConnection post(int bodyBytes) throws IOException {
        two.setMembers(one, two);
        ByteBuf content = Unpooled.buffer();
        SnapshotHeaderCodec.write(new InstallSnapshot(ENVELOPE, InMemorySnapshots.NEWEST), content);
        for (int i = 0; i < bodyBytes; i++) {
            content.writeByte(InMemorySnapshots.at(i));
        }
        RawConnection connection = new RawConnection(two.port());
        connection.send("POST /raft/snapshot HTTP/1.1\r\nHost: x\r\nX-Server-From: 1\r\nX-Server-Version: 3.6.6\r\n"
                + "X-Min-Cluster-Version: 3.0.0\r\nX-Etcd-Cluster-ID: c1\r\nTransfer-Encoding: chunked\r\n\r\n"
                + Integer.toHexString(content.readableBytes()) + "\r\n");
        connection.send(ByteBufUtil.getBytes(content)).send("\r\n");
        return connection;
    }

    /** Records the outcomes of deliveries. Thread-safe. */
    private static final class RecordingSnapshotDelivery implements SnapshotDelivery {
        private final BlockingQueue<String> results = new LinkedBlockingQueue<>();

        @Override
        public void delivered() {
            results.add("delivered");
        }

        @Override
        public void failed() {
            results.add("failed");
        }

        boolean isOpen() {
            return results.isEmpty();
        }

        String next() {
            try {
                return String.valueOf(results.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            } catch (InterruptedException hurried) {
                throw new AssertionError(hurried);
            }
        }
    }
}
