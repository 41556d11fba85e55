package dev.pharos.recipes.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Topics with lost responses, leader changes and listeners that lose their leases: no message is missed or published
 * twice.
 */
@Timeout(180)
@Tag("long")
final class TopicFaultTest {
    private static final int MESSAGES = 300;

    @TempDir
    private Path folder;

    @Test
    void a_message_whose_response_is_lost_is_published_once() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client client = Client.connect(cluster.endpoint());
                Client faultyClient = Client.connect(proxy.endpoint())) {
            Topic topic = Topic.of(faultyClient, "t");
            topic.publish("first");
            CompletableFuture<Void> published = new CompletableFuture<>();
            Watcher watcher = client.watch(WatchOptions.prefix("t/m/"), batch -> {
                if (batch.events().stream().anyMatch(WatchEvent::isPut)) {
                    published.complete(null);
                }
            });
            proxy.dropResponsesAfter("t/m/");
            CompletableFuture<Long> offsetFuture = topic.publishAsync(Bytes.fromUtf8("a"));
            published.join();
            proxy.heal();
            long offset = offsetFuture.join();
            assertThat(client.kv().get(Get.prefix("t/m/")).keyValues())
                    .hasSize(2)
                    .anyMatch(message -> message.createRevision() == offset);
            watcher.close();
        }
    }

    @Test
    void every_message_is_delivered_despite_faults() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder, 3);
                Client client = Client.connect(
                        cluster.members().stream().map(LocalServer::endpoint).toArray(String[]::new))) {
            Topic topic = Topic.of(client, "t");
            topic.setRetention(TopicRetention.defaults().withMaxAgeConsumed(Duration.ZERO));
            RecordingTopicListener withoutGroup = new RecordingTopicListener();
            Subscription subscription = topic.subscribe(StartPosition.EARLIEST, withoutGroup);
            Set<String> byGroup = ConcurrentHashMap.newKeySet();
            CountDownLatch half = new CountDownLatch(MESSAGES / 2);
            CountDownLatch all = new CountDownLatch(MESSAGES);
            List<Session> sessions = IntStream.range(0, 3)
                    .mapToObj(i -> Session.openRecovering(client, Duration.ofSeconds(5)))
                    .toList();
            List<Subscription> members = sessions.stream()
                    .map(session -> topic.subscribe(session, "g", message -> {
                        if (byGroup.add(message.value().toUtf8())) {
                            half.countDown();
                            all.countDown();
                            if (byGroup.size() % 40 == 0) {
                                client.leases().revoke(session.lease().id());
                            }
                        }
                    }))
                    .toList();
            List<CompletableFuture<Long>> offsets = IntStream.range(0, MESSAGES)
                    .mapToObj(i -> topic.publishAsync(Bytes.fromUtf8("" + i)))
                    .toList();
            half.await();
            LocalServer leader = cluster.leader();
            leader.stop();
            topic.trim();
            leader.start();
            List<String> inOrder = IntStream.range(0, MESSAGES)
                    .boxed()
                    .sorted(Comparator.comparing(i -> offsets.get(i).join()))
                    .map(String::valueOf)
                    .toList();
            all.await();
            assertThat(withoutGroup.next(MESSAGES)).isEqualTo(inOrder);
            members.forEach(Subscription::close);
            subscription.close();
            sessions.forEach(Session::close);
        }
    }
}
