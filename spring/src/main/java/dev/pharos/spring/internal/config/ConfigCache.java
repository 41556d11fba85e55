package dev.pharos.spring.internal.config;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.wire.registry.SiteKeys;
import dev.pharos.wire.registry.SiteLink;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Watches the imported keys of one application, and remembers which of their versions Spring has loaded. A refresh
 * reads from here, so an outage of the cluster never empties the configuration. Thread-safe.
 */
public final class ConfigCache implements AutoCloseable {
    private final Client client;
    private final Map<String, PrefixCache> caches = new ConcurrentHashMap<>();
    private final Map<ConfigContext, List<KeyValue>> loaded = new ConcurrentHashMap<>();

    /** The names of all property sources that were ever returned. */
    private final Map<ConfigContext, Set<String>> sourceNames = new HashMap<>();

    private volatile Runnable listener = () -> {};

    ConfigCache(Client client) {
        this.client = client;
    }

    /**
     * Starts to watch the contexts, and waits until they are up to date.
     *
     * @throws dev.pharos.client.model.CallFailedException if the cluster fails; the watches continue
     */
    void sync(List<ConfigContext> contexts) {
        List<PrefixCache> needed = contexts.stream().map(this::cache).distinct().toList();
        needed.forEach(PrefixCache::sync);
    }

    private PrefixCache cache(ConfigContext context) {
        return caches.computeIfAbsent(context.prefix(), prefix -> {
            PrefixCache cache = PrefixCache.open(client, prefix);
            Subscription unused = cache.addListener(update -> listener.run());
            return cache;
        });
    }

    /** Returns whether the contexts are read from another site, and no link has completed a copy of any of them. */
    boolean lacksCopy(List<ConfigContext> contexts) {
        if (contexts.stream().allMatch(context -> context.copyPrefix().isEmpty())) {
            return false;
        }
        Map<String, Bytes> values = new HashMap<>();
        client.kv()
                .get(Get.prefix(SiteKeys.LINKS))
                .keyValues()
                .forEach(pair -> values.put(pair.key().toUtf8(), pair.value()));
        List<String> copies = SiteLink.readAll(values).stream()
                .filter(SiteLink::isUsable)
                .map(link -> new SiteKeys(link.site()).copyPrefix() + link.prefix())
                .toList();
        return contexts.stream().noneMatch(context -> copies.stream().anyMatch((context.prefix() + "/")::startsWith));
    }

    /** Whether these contexts were loaded before, so that this is a refresh. */
    boolean wasLoaded(List<ConfigContext> contexts) {
        return loaded.keySet().containsAll(contexts);
    }

    /** Returns the property sources of each context, in the given order. */
    synchronized Map<ConfigContext, List<PropertySource<?>>> load(List<ConfigContext> contexts) {
        Map<String, PrefixSnapshot> snapshots = new HashMap<>();
        Map<ConfigContext, List<KeyValue>> selected = new LinkedHashMap<>();
        for (ConfigContext context : contexts) {
            PrefixSnapshot snapshot = snapshots.computeIfAbsent(
                    context.prefix(), prefix -> cache(context).snapshot());
            selected.put(context, context.select(snapshot));
        }
        Map<ConfigContext, List<PropertySource<?>>> sources = new LinkedHashMap<>();
        selected.forEach((context, pairs) -> sources.put(context, withDeleted(context, context.parse(pairs))));
        loaded.putAll(selected);
        return sources;
    }

    /** Spring Cloud replaces sources by name and never removes one, so a deleted document becomes an empty source. */
    private List<PropertySource<?>> withDeleted(ConfigContext context, List<PropertySource<?>> current) {
        Set<String> known = sourceNames.computeIfAbsent(context, first -> new LinkedHashSet<>());
        current.forEach(source -> known.add(source.getName()));
        List<PropertySource<?>> all = new ArrayList<>();
        for (String name : known) {
            if (!current.contains(PropertySource.named(name))) {
                all.add(new MapPropertySource(name, Map.of()));
            }
        }
        for (PropertySource<?> source : current) {
            // Spring Boot leaves out a document of another profile. If it is active, it replaces this empty twin.
            all.add(source);
            all.add(new MapPropertySource(source.getName(), Map.of()));
        }
        return all;
    }

    /** Whether an imported key has changed since it was loaded. */
    boolean hasChanges() {
        return loaded.entrySet().stream()
                .anyMatch(entry ->
                        !entry.getKey().select(cache(entry.getKey()).snapshot()).equals(entry.getValue()));
    }

    /** Sets the action that runs, on a callback thread, when a key may have changed. */
    void onUpdate(Runnable action) {
        listener = action;
    }

    /** Returns the keys that are in use, each with the revision of its value. */
    public Map<String, Long> revisions() {
        Map<String, Long> revisions = new TreeMap<>();
        loaded.values()
                .forEach(pairs -> pairs.forEach(pair -> revisions.put(pair.key().toUtf8(), pair.modRevision())));
        return revisions;
    }

    @Override
    public void close() {
        caches.values().forEach(PrefixCache::close);
    }
}
