package dev.pharos.console.browser;

import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.queue.QueueItem;
import dev.pharos.recipes.queue.QueueOptions;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.topic.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The services, locks, queues and keys of an online shop, all made by our own libraries. */
// Contenders wait until the shop closes.
@SuppressWarnings("FutureReturnValueIgnored")
final class Shop implements AutoCloseable {
    static final Duration TTL = Duration.ofSeconds(60);

    final Client client;
    final DiscoveryClient discovery;
    private final List<Session> sessions = new ArrayList<>();

    Shop(String... endpoints) {
        this(Client.connect(endpoints));
    }

    Shop(Client client) {
        this.client = client;
        this.discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
    }

    Shop stock() throws InterruptedException {
        InstanceAttributes orders = InstanceAttributes.EMPTY.withVersion("2.1").with("team", "checkout");
        register("orders", "10.0.1.11", orders.withZone("eu-1a"));
        register("orders", "10.0.2.12", orders.withZone("eu-1b"));
        register(
                "orders",
                "10.0.2.13",
                orders.withZone("eu-1b").withVersion("2.2").withTag("canary"));
        register(
                "payments",
                "10.0.1.21",
                InstanceAttributes.EMPTY.withZone("eu-1a").withVersion("5.0"));
        register(
                        "payments",
                        "10.0.2.22",
                        InstanceAttributes.EMPTY.withZone("eu-1b").withVersion("5.0"))
                .setStatus(InstanceStatus.DEGRADED);
        register(
                "search",
                "10.0.1.31",
                InstanceAttributes.EMPTY.withZone("eu-1a").withVersion("1.4"));
        DistributedLock.of(session(), "locks/daily-report").acquire(TTL);
        DistributedLock.of(session(), "locks/daily-report").acquireAsync();
        Election.of(session(), "elections/scheduler").campaign("scheduler-1:7000", TTL);
        Election.of(session(), "elections/scheduler").campaignAsync("scheduler-2:7000");
        WorkQueue mail =
                WorkQueue.of(session(), "queues/mail", QueueOptions.defaults().withMaxAttempts(1));
        IntStream.range(0, 5).forEach(i -> mail.add("letter " + i));
        mail.add(QueueItem.of("reminder").withDelay(Duration.ofHours(1)));
        mail.poll(TTL).orElseThrow().fail("no such address");
        mail.poll(TTL);
        Topic prices = Topic.of(client, "topics/prices");
        IntStream.range(0, 7).forEach(i -> prices.publish("price " + i));
        client.kv().put("config/orders/features", "checkout-v2\nwish-list\n");
        client.kv()
                .put(
                        "config/orders/database",
                        "{\"host\":\"db-1.internal\",\"pool\":10,\"timeouts\":{\"connect\":\"2s\",\"read\":\"30s\"}}");
        client.kv()
                .put(
                        "config/orders/database",
                        "{\"host\":\"db-2.internal\",\"pool\":25,\"timeouts\":{\"connect\":\"2s\",\"read\":\"30s\"}}");
        return this;
    }

    Registration register(String service, String host, InstanceAttributes attributes) throws InterruptedException {
        Registration registration = discovery.register(RegistrationRequest.of(service)
                .withHost(host)
                .withPort("http", 8080)
                .withAttributes(attributes)
                .withTtl(TTL)
                .withDrainTimeout(Duration.ofMillis(1)));
        registration.awaitRegistered(TTL);
        return registration;
    }

    Session session() {
        Session session = Session.open(client, TTL);
        sessions.add(session);
        return session;
    }

    String valueOf(String key) {
        return client.kv().get(key).map(pair -> pair.value().toUtf8()).orElse("absent");
    }

    @Override
    public void close() {
        discovery.close();
        sessions.forEach(Session::close);
        client.close();
    }
}
