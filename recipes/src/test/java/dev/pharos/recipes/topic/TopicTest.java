package dev.pharos.recipes.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Get;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class TopicTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);

    private final RecordingTopicListener received = new RecordingTopicListener();
    private String name;
    private Session session;
    private Topic topic;

    TopicTest(TestServer server) {
        super(server, "topics/");
    }

    @BeforeEach
    void open(TestInfo test) {
        name = "topics/" + test.getDisplayName();
        session = resources.push(Session.open(client, TTL));
        topic = Topic.of(client, name);
    }

    private List<String> publish(int from, int to) {
        List<String> all = IntStream.range(from, to).mapToObj(Integer::toString).toList();
        all.forEach(topic::publish);
        return all;
    }

    private void awaitOffset(String group, long offset) throws InterruptedException {
        CountDownLatch reached = new CountDownLatch(1);
        try (Watcher watcher =
                client.watch(WatchOptions.key(name + "/g/" + group).withInitialState(), batch -> {
                    if (topic.groupOffsets().get(group) >= offset) {
                        reached.countDown();
                    }
                })) {
            watcher.ready().join();
            reached.await();
        }
    }

    @Test
    void all_subscribers_get_the_same_messages_in_the_same_order() throws InterruptedException {
        List<String> first = publish(0, 20);
        RecordingTopicListener late = new RecordingTopicListener();
        Subscription all = topic.subscribe(StartPosition.EARLIEST, received);
        Subscription fresh = topic.subscribe(StartPosition.LATEST, late);
        List<String> second = publish(20, 40);
        assertThat(received.next(20)).isEqualTo(first);
        assertThat(received.next(20)).isEqualTo(second);
        assertThat(late.next(20)).isEqualTo(second);
        all.close();
        fresh.close();
        topic.publish("unheard");
        assertThat(received.isQuiet()).isTrue();
    }

    @Test
    void a_subscription_can_start_at_an_offset() throws InterruptedException {
        topic.publish("a");
        long offset = topic.publish("b");
        topic.publish("c");
        Subscription subscription = topic.subscribe(StartPosition.atOffset(offset), received);
        assertThat(received.next(2)).containsExactly("b", "c");
        subscription.close();
    }

    @Test
    void a_group_continues_at_its_offset() throws InterruptedException {
        Subscription first = topic.subscribe(session, "g", received);
        topic.publish("a");
        long offset = topic.publish("b");
        assertThat(received.next(2)).containsExactly("a", "b");
        awaitOffset("g", offset);
        first.close();
        topic.publish("c");
        Subscription second = topic.subscribe(session, "g", received);
        assertThat(received.next(1)).containsExactly("c");
        second.close();
    }

    @Test
    void one_member_of_a_group_consumes_until_it_dies() throws InterruptedException {
        Session dying = Session.open(client, TTL);
        RecordingTopicListener other = new RecordingTopicListener();
        Subscription first = topic.subscribe(dying, "g", received);
        long offset = topic.publish("a");
        assertThat(received.next(1)).containsExactly("a");
        awaitOffset("g", offset);
        Subscription second = topic.subscribe(session, "g", other);
        topic.publish("b");
        assertThat(received.next(1)).containsExactly("b");
        assertThat(other.isQuiet()).isTrue();
        dying.close();
        topic.publish("c");
        assertThat(other.next(1)).containsAnyOf("b", "c");
        assertThat(received.next(1)).containsExactly("end");
        first.close();
        second.close();
    }

    @Test
    void the_offset_of_an_active_group_can_be_changed() throws InterruptedException {
        Subscription subscription = topic.subscribe(session, "g", received);
        List<String> all = publish(0, 3);
        assertThat(received.next(3)).isEqualTo(all);
        awaitOffset("g", topic.publish("3"));
        assertThat(received.next(1)).containsExactly("3");
        topic.seekGroup("g", StartPosition.EARLIEST);
        assertThat(received.next(4)).containsExactly("0", "1", "2", "3");
        subscription.close();
    }

    @Test
    void a_message_is_delivered_again_until_the_listener_accepts_it() throws InterruptedException {
        AtomicInteger failures = new AtomicInteger();
        Subscription subscription = topic.subscribe(StartPosition.LATEST, message -> {
            if (failures.getAndIncrement() == 0) {
                throw new IllegalStateException("not yet");
            }
            received.onMessage(message);
        });
        publish(0, 3);
        assertThat(received.next(3)).containsExactly("0", "1", "2");
        subscription.close();
    }

    @Test
    void only_messages_that_every_group_has_consumed_are_deleted() throws InterruptedException {
        topic.setRetention(TopicRetention.defaults().withMaxAgeConsumed(Duration.ZERO));
        topic.seekGroup("slow", StartPosition.EARLIEST);
        Subscription quick = topic.subscribe(session, "quick", received);
        publish(0, 10);
        awaitOffset("quick", topic.publish("10"));
        topic.trim();
        Subscription slow = topic.subscribe(session, "slow", received);
        received.next(11);
        assertThat(received.next(11))
                .containsExactlyElementsOf(
                        IntStream.range(0, 11).mapToObj(Integer::toString).toList());
        awaitOffset("slow", topic.groupOffsets().get("quick"));
        topic.trim();
        assertThat(client.kv().get(Get.prefix(name + "/m/")).count()).isZero();
        quick.close();
        slow.close();
    }

    @Test
    void a_late_subscriber_is_notified_of_the_gap() throws InterruptedException {
        topic.seekGroup("g", StartPosition.EARLIEST);
        topic.setRetention(TopicRetention.defaults().withMaxMessages(5));
        for (int i = 0; i < 20; i++) {
            topic.publish("" + i);
            topic.trim();
        }
        Subscription subscription = topic.subscribe(session, "g", received);
        List<String> entries = received.next(6);
        assertThat(entries).startsWith("gap").endsWith("19");
        subscription.close();
    }

    @Test
    void messages_are_delivered_across_segments() throws InterruptedException {
        topic.setRetention(TopicRetention.defaults().withMaxMessages(80));
        Subscription live = topic.subscribe(StartPosition.EARLIEST, received);
        for (int i = 0; i < 60; i += 5) {
            publish(i, i + 5);
            topic.trim();
        }
        List<String> all = IntStream.range(0, 60).mapToObj(Integer::toString).toList();
        assertThat(received.next(60)).isEqualTo(all);
        Subscription late = topic.subscribe(StartPosition.EARLIEST, received);
        assertThat(received.next(60)).isEqualTo(all);
        live.close();
        late.close();
    }

    @Test
    void a_subscriber_gets_all_messages_after_a_compaction() throws InterruptedException {
        publish(0, 10);
        long offset = topic.publish("10");
        root.kv().async().compact(offset).join();
        Subscription subscription = topic.subscribe(StartPosition.EARLIEST, received);
        assertThat(received.next(11)).hasSize(11).endsWith("10");
        subscription.close();
    }

    @Test
    void invalid_arguments_are_rejected() {
        assertThatThrownBy(() -> Topic.of(client, "")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> topic.subscribe(session, "a/b", received))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> StartPosition.atOffset(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> TopicRetention.defaults().withMaxMessages(0))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(topic.groupOffsets()).isEqualTo(Map.of());
        assertThat(topic.retention()).isEqualTo(TopicRetention.defaults());
        assertThat(topic.publish(Bytes.EMPTY)).isPositive();
    }
}
