package dev.pharos.agent.dns;

import static dev.pharos.runtime.text.JsonBuilder.object;
import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.google.common.collect.Lists;
import com.google.gson.JsonPrimitive;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.LeaderLatch;
import dev.pharos.recipes.election.Leadership;
import dev.pharos.recipes.session.Session;
import dev.pharos.runtime.text.JsonBuilder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.xbill.DNS.Name;

/**
 * Writes the instances that take calls as SkyDNS records, so that CoreDNS serves them. Thread-safe.
 *
 * <p>The agents that publish one domain elect a leader. The records have no lease, so they survive a leader change. A
 * marker in their values distinguishes them from the records of other writers.
 */
public final class SkyDnsPublisher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SkyDnsPublisher.class.getName());
    private static final Duration SESSION_TTL = Duration.ofSeconds(10);
    private static final long CHECK_MILLIS = 200;

    /** CoreDNS treats a TTL of 0 as five minutes. */
    private static final int TTL_SECONDS = 5;

    private final ServiceCatalog catalog;
    private final PrefixCache records;
    private final String prefix;

    /** Differs between domains and registries, so that no publisher deletes the records of another. */
    private final String mark;

    private final Session session;
    private final LeaderLatch latch;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("skydns-publisher", true));

    /** The inputs of the last complete round. Owned by the thread, like the field below. */
    private List<Object> reconciled = List.of();

    private String lastFailure = "";

    /**
     * What is published where.
     *
     * @param registryPrefix the key prefix of the registry, without its trailing slash
     */
    public record Target(String path, Name domain, String registryPrefix) {}

    /**
     * Starts to publish.
     *
     * @param records a copy of all keys below the target's path
     */
    public SkyDnsPublisher(Client client, ServiceCatalog catalog, PrefixCache records, Target target) {
        this.catalog = catalog;
        this.records = records;
        this.prefix = SkyDnsZone.keyOf(target.path(), target.domain()) + "/";
        this.mark =
                target.registryPrefix() + "@" + target.domain().toString(true).toLowerCase(Locale.ROOT);
        this.session = Session.openRecovering(client, SESSION_TTL);
        String election = target.path() + ".publishers/" + mark;
        this.latch = LeaderLatch.of(Election.of(session, election), "pharos-agent");
        latch.start();
        repeat(thread, this::check, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        Optional<Leadership> leadership = latch.leadership();
        if (leadership.isEmpty() || !catalog.isReady() || !records.isReady()) {
            return;
        }
        Map<String, ServiceSnapshot> services = catalog.services();
        try {
            if (!reconciled.equals(List.of(services, records.snapshot().revision()))) {
                PrefixSnapshot written = records.sync();
                reconcile(wantedRecords(services), written, leadership.get());
                reconciled = List.of(services, written.revision());
                lastFailure = "";
            }
        } catch (RuntimeException failure) {
            if (!lastFailure.equals(failure.toString())) {
                lastFailure = failure.toString();
                LOG.log(
                        System.Logger.Level.WARNING,
                        "cannot publish the services under {0}, retrying: {1}",
                        prefix,
                        failure.getMessage());
            }
        }
    }

    private Map<String, String> wantedRecords(Map<String, ServiceSnapshot> services) {
        Map<String, String> wanted = new HashMap<>();
        services.forEach((service, snapshot) -> snapshot.available().forEach(instance -> {
            JsonBuilder json = object("host", instance.host())
                    .with("port", instance.port())
                    .with("weight", DnsRecords.srvWeightOf(instance))
                    .with("ttl", TTL_SECONDS)
                    .with("publisher", mark);
            // The hash distinguishes IDs that differ only in characters that a label cannot contain.
            String id = toLabel(instance.id()) + "-"
                    + Integer.toHexString(instance.id().hashCode());
            List<String> labels = Lists.reverse(Stream.of(service.split("\\.", -1))
                    .map(SkyDnsPublisher::toLabel)
                    .toList());
            wanted.put(prefix + String.join("/", labels) + "/" + id, json.toString());
        }));
        return wanted;
    }

    private static String toLabel(String text) {
        String label = text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_-]", "-");
        return label.substring(0, Math.min(label.length(), 54));
    }

    /** Adds before it removes, so that a service whose instances are replaced never has none. */
    private void reconcile(Map<String, String> wanted, PrefixSnapshot written, Leadership leadership) {
        wanted.forEach((key, value) -> {
            if (written.get(key)
                    .filter(pair -> pair.value().toUtf8().equals(value))
                    .isEmpty()) {
                commit(Txn.when(leadership.guard()).then(Put.of(key, value)));
            }
        });
        for (KeyValue pair : written.withPrefix(prefix)) {
            if (pair.value().toUtf8().endsWith("\"publisher\":" + new JsonPrimitive(mark) + "}")
                    && !wanted.containsKey(pair.key().toUtf8())) {
                commit(Txn.when(leadership.guard(), Compare.unchanged(pair)).then(Delete.key(pair.key())));
            }
        }
    }

    private void commit(Txn txn) {
        if (!session.client().kv().commit(txn).succeeded()) {
            throw new IllegalStateException(
                    "another client changed a record concurrently, or another agent has taken over");
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        latch.close();
        session.close();
    }
}
