package dev.pharos.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.server.cluster.peer.connection.PeerUrl;
import dev.pharos.testkit.await.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PeerNetworkTest {
    private static final int BURST = 3_000;

    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(TestMember::close);
    }

    private TestMember member(long id) {
        TestMember member = TestMember.start(id);
        members.add(member);
        return member;
    }

    @Test
    void all_message_types_arrive_on_streams() {
        TestMember one = member(1);
        TestMember two = member(2);
        TestMember.connect(one, two);
        // A member refuses streams until it knows the other one, which may have counted as a loss.
        int whileConnecting = one.inbox.losses() + two.inbox.losses();
        exchange(one, two);
        exchange(two, one);
        assertThat(one.inbox.losses() + two.inbox.losses()).isEqualTo(whileConnecting);
    }

    @Test
    void all_message_types_are_posted_without_a_stream() {
        TestMember one = member(1);
        TestMember two = member(2);
        one.setMembers(two);
        exchange(one, two);
        assertThat(one.events.count("opened")).isZero();
    }

    @Test
    void an_unknown_peer_gets_responses_at_its_advertised_url() {
        TestMember one = member(1);
        TestMember two = member(2);
        one.setMembers(two);
        one.events.await("refused 2 404 error sender not found");
        two.network.send(new TimeoutNow(new Envelope(2, 1, 7)));
        assertThat(one.inbox.next()).isEqualTo(new TimeoutNow(new Envelope(2, 1, 7)));
        assertThat(two.network.activeSince(1)).isEmpty();
    }

    @Test
    void three_members_exchange_messages() {
        TestMember one = member(1);
        TestMember two = member(2);
        TestMember three = member(0xfedcba9876543210L);
        TestMember.connect(one, two, three);
        exchange(one, two);
        exchange(two, three);
        exchange(three, one);
        exchange(one, three);
    }

    @Test
    void a_stream_preserves_the_order_of_messages() {
        TestMember one = member(1);
        TestMember two = member(2);
        TestMember.connect(one, two);
        for (int i = 0; i < BURST; i++) {
            one.network.send(SampleRaftMessages.append(1, 2, i));
        }
        for (int i = 0; i < BURST; i++) {
            assertThat(two.inbox.next()).isEqualTo(SampleRaftMessages.append(1, 2, i));
        }
    }

    @Test
    void large_messages_arrive() {
        TestMember one = member(1);
        TestMember two = member(2);
        TestMember.connect(one, two);
        RaftMessage large = SampleRaftMessages.append(1, 2, 20_000_000, 5);
        one.network.send(large);
        one.network.send(SampleRaftMessages.append(1, 2, 6));
        assertThat(two.inbox.next()).isEqualTo(large);
        assertThat(two.inbox.next()).isEqualTo(SampleRaftMessages.append(1, 2, 6));
        assertThat(two.events.receivedBytes.get()).isGreaterThan(20_000_000);
        assertThat(one.events.sentBytes.get()).isGreaterThan(20_000_000);
    }

    @Test
    void a_member_that_closes_its_streams_and_rejects_new_ones_is_gone() {
        TestMember one = member(1);
        TestMember two = TestMember.start(2);
        TestMember.connect(one, two);
        exchange(two, one);
        assertThat(one.inbox.goneReports()).isZero();
        two.close();

        Await.until("2 is reported as gone", () -> one.inbox.goneReports() > 0);
    }

    @Test
    void streams_reconnect_when_a_member_restarts() {
        TestMember one = member(1);
        TestMember two = TestMember.start(2);
        TestMember.connect(one, two);
        assertThat(one.network.activeSince(2)).isPresent();
        two.close();
        one.events.await("inactive 2");
        Await.until("2 is inactive", () -> one.network.activeSince(2).isEmpty());
        Await.until("the member is reported as unreachable", () -> one.inbox.losses() > 0);

        int before = one.inbox.losses();
        one.network.send(new TimeoutNow(new Envelope(1, 2, 1)));
        Await.until("the loss is reported", () -> one.inbox.losses() > before);

        TestMember again = TestMember.startAgain(two);
        members.add(again);
        again.setMembers(one, again);
        again.events.await("opened 1 MESSAGE");
        one.events.await("opened 2 MESSAGE", 2);
        one.events.await("active 2", 2);
        exchange(one, again);
        exchange(again, one);
    }

    @Test
    void a_member_is_reached_at_its_new_url() {
        TestMember one = member(1);
        TestMember two = TestMember.start(2);
        TestMember.connect(one, two);
        TestMember moved = member(2);
        moved.setMembers(one, moved);
        one.setMembers(one, moved);
        two.close();
        one.events.await("opened 2 MESSAGE", 2);
        moved.network.send(new TimeoutNow(new Envelope(2, 1, 3)));
        assertThat(one.inbox.next()).isEqualTo(new TimeoutNow(new Envelope(2, 1, 3)));
    }

    @Test
    void peer_urls_are_tried_in_turn() {
        TestMember one = member(1);
        TestMember two = member(2);
        TestMember gone = TestMember.start(9);
        String unreachableUrl = gone.url();
        gone.close();
        two.setMembers(one, two);
        one.setMembers(2, unreachableUrl, "http://localhost:" + two.port());
        one.events.await("opened 2 MESSAGE");
        two.events.await("opened 1 APPEND");
        exchange(two, one);
    }

    @Test
    void a_removed_member_is_rejected() {
        TestMember one = member(1);
        TestMember two = member(2);
        TestMember.connect(one, two);
        one.network.setMembers(Map.of(), Set.of(2L));
        two.events.await("refused 1 410 removed member");
        // A message is lost without a response while the sender has not noticed that its own stream is closed.
        Await.until("a message is rejected", () -> {
            two.network.send(new TimeoutNow(new Envelope(2, 1, 3)));
            return two.events.count("refused 1 403") > 0;
        });
        Await.until("the loss is reported", () -> two.inbox.losses() > 0);
        assertThat(one.inbox.isEmpty()).isTrue();
        assertThat(one.network.activeSince(2)).isEmpty();
    }

    @Test
    void members_are_probed() {
        TestMember one = member(1);
        TestMember two = member(2);
        TestMember.introduce(one, two);
        one.events.await("probed 2 true");
        two.close();
        one.events.await("probe failed 2");
    }

    @Test
    void unix_peer_urls_are_rejected() {
        TestMember one = member(1);
        one.setMembers(2, "unix://127.0.0.1:2380");
        one.events.await("unusable 2 the peer URL unix://127.0.0.1:2380 is not supported: use http://");
        one.network.send(new TimeoutNow(new Envelope(1, 2, 3)));
        one.events.await("send failed 2 the member has no usable peer URL");
        assertThatThrownBy(() -> PeerUrl.parse("unix:///tmp/x:1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("members cannot connect over Unix sockets");
    }

    @Test
    void a_closed_network_drops_messages() {
        TestMember one = member(1);
        TestMember two = member(2);
        TestMember.connect(one, two);
        one.network.close();
        one.network.send(new TimeoutNow(new Envelope(1, 2, 3)));
        two.events.await("inactive 1");
        assertThat(two.inbox.isEmpty()).isTrue();
        one.network.setMembers(Map.of(2L, List.of(two.url())), Set.of());
        assertThat(one.network.activeSince(2)).isEmpty();
    }

    private static void exchange(TestMember from, TestMember to) {
        List<RaftMessage> messages = SampleRaftMessages.between(from.id, to.id);
        messages.forEach(from.network::send);
        assertThat(to.inbox.next(messages.size())).containsExactlyInAnyOrderElementsOf(messages);
    }
}
