package dev.pharos.discovery.catalog;

import dev.pharos.client.Client;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.internal.InstanceCodec;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.recipes.cache.InternalCaches;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The keys of a {@link ServiceCatalog}: where they are, where they are cached, and what they mean. Thread-safe. */
final class CatalogKeySpace {
    private static final System.Logger LOG = System.getLogger(ServiceCatalog.class.getName());

    private final String prefix;
    private final DiscoveryKeys keys;
    private final InstanceCodec codec;
    private final Optional<Path> file;
    private final CatalogBudget budget;
    private final CatalogBudget.Ledger ledger;
    private final Set<ParsedKey> malformedKeys = ConcurrentHashMap.newKeySet();
    private final Set<Path> files = ConcurrentHashMap.newKeySet();

    /**
     * @param prefix of all watched keys
     * @param keys the location of overrides and settings. Other formats have neither, so lookups find nothing
     * @param file the cache file
     */
    CatalogKeySpace(String prefix, DiscoveryKeys keys, InstanceCodec codec, Optional<Path> file, CatalogBudget budget) {
        this.budget = budget;
        this.ledger = budget.open(codec);
        this.prefix = prefix;
        this.keys = keys;
        this.codec = codec;
        this.file = file;
    }

    String prefix() {
        return prefix;
    }

    /** Returns false for the copies of other sites and for other formats, in which a drain looks like a loss. */
    boolean isOwnRegistry() {
        return prefix.startsWith(keys.rootPrefix()) && !prefix.startsWith(SiteKeys.COPIES);
    }

    DiscoveryKeys keys() {
        return keys;
    }

    /** Returns the same services in the copy of a site, whose cache file has this suffix. */
    CatalogKeySpace copyOf(SiteKeys site, String suffix) {
        DiscoveryKeys copy = site.copyOf(keys);
        InstanceCodec imported = InstanceCodec.of(copy, instance -> instance.importedFrom(site.site()));
        return new CatalogKeySpace(site.copyPrefix() + prefix, copy, imported, useFile(suffix), budget);
    }

    PrefixCache openCache(Client client) {
        return InternalCaches.openBounded(client, prefix, useFile(""), ledger);
    }

    Account openForLost(String service) {
        return budget.openForLost(service);
    }

    Set<String> truncatedServices() {
        return ledger.publishTruncated();
    }

    void close() {
        ledger.withdrawReport();
    }

    PrefixCache openLinks(Client client, String linkPrefix) {
        return useFile(".links")
                .map(path -> PrefixCache.open(client, linkPrefix, path))
                .orElseGet(() -> PrefixCache.open(client, linkPrefix));
    }

    private Optional<Path> useFile(String suffix) {
        Optional<Path> used = file.map(path -> path.resolveSibling(path.getFileName() + suffix));
        used.ifPresent(files::add);
        return used;
    }

    List<Path> files() {
        return List.copyOf(files);
    }

    Optional<ParsedKey> parse(Bytes key) {
        return codec.parseKey(key);
    }

    Optional<KeyValue> find(ParsedKey key, PrefixSnapshot registry) {
        return registry.get(keys.key(key.service(), key.keyType(), key.id()));
    }

    Optional<KeyValue> findLeasedInstance(String service, PrefixSnapshot registry) {
        String servicePrefix = keys.servicePrefix(service);
        return registry.withPrefix(servicePrefix.startsWith(prefix) ? servicePrefix : prefix).stream()
                .filter(pair -> pair.lease() != 0)
                .filter(pair -> parse(pair.key())
                        .filter(key -> key.keyType() == KeyType.INSTANCE)
                        .isPresent())
                .findFirst();
    }

    /** Returns the instance's own registration, with the operator's override on top. */
    Optional<ServiceInstance> decodeInstance(ParsedKey key, Optional<KeyValue> pair, PrefixSnapshot registry) {
        ParsedKey override = new ParsedKey(key.service(), KeyType.OVERRIDE, key.id());
        return decode(key, pair, value -> codec.decode(key, value))
                .map(instance -> decode(override, find(override, registry), DiscoveryJsonCodec::decodeOverride)
                        .map(found -> found.applyTo(instance))
                        .orElse(instance));
    }

    /** Returns whether an override stops the calls to an instance. Does not report a malformed override. */
    boolean isTakenOut(ServiceInstance lost, PrefixSnapshot registry) {
        try {
            return find(new ParsedKey(lost.service(), KeyType.OVERRIDE, lost.id()), registry)
                    .map(pair -> DiscoveryJsonCodec.decodeOverride(pair.value()))
                    .filter(override -> !override.applyTo(lost).isAvailable())
                    .isPresent();
        } catch (MalformedValueException | IllegalArgumentException malformed) {
            return false;
        }
    }

    ServiceSettings decodeSettings(ParsedKey key, Optional<KeyValue> pair) {
        return decode(key, pair, DiscoveryJsonCodec::decodeSettings).orElse(ServiceSettings.EMPTY);
    }

    private <T> Optional<T> decode(ParsedKey key, Optional<KeyValue> pair, Function<Bytes, T> decoder) {
        try {
            return pair.map(found -> decoder.apply(found.value()));
        } catch (MalformedValueException | IllegalArgumentException malformed) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "ignoring the malformed value of {0}: {1}",
                    key,
                    malformed.getMessage());
            malformedKeys.add(key);
            return Optional.empty();
        }
    }

    /** To be called when a key has changed. */
    void forgetMalformed(ParsedKey key) {
        malformedKeys.remove(key);
    }

    Set<ParsedKey> malformedKeys() {
        return Set.copyOf(malformedKeys);
    }
}
