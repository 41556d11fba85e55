package dev.pharos.agent.dns;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.collect.Sets;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Get;
import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.discovery.catalog.CatalogUpdate;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.cache.PrefixCache;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which services of a registry the agent follows: all services while the registry is small, and otherwise only
 * those that were queried. The cost of an agent therefore does not grow with the fleet. The copies are also saved on
 * disk.
 *
 * <p>Thread-safe. Catalogs are opened and closed one at a time, on callback threads.
 */
public final class FollowedServices implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(FollowedServices.class.getName());
    private static final int MAX_SERVICES = 1000;
    private static final Duration MAX_UNUSED = Duration.ofDays(1);
    private static final int MAX_SEARCHED_NAMES = 10_000;
    private static final int MAX_SEARCHES = 64;

    /** How long a query waits for a service. Resolvers ask again after two seconds at the earliest. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofMillis(1500);

    private static final String FILE_SUFFIX = ".service";
    private static final CompletableFuture<Void> LOADED = CompletableFuture.completedFuture(null);

    private final Client client;
    private final Options options;
    private final Executor serial;
    private final BiConsumer<String, Optional<ServiceSnapshot>> listener;
    private final Cache<String, Copy> single;
    private final Cache<String, Search> searches = Caffeine.newBuilder()
            .maximumSize(MAX_SEARCHED_NAMES)
            .executor(Runnable::run)
            .build();
    private final Semaphore searchPermits = new Semaphore(MAX_SEARCHES);

    /** The copy of all services. At most one of this and the next field is set. */
    private volatile @Nullable Copy whole;

    /** An empty cache. Its age shows whether the registry responds, and its file records on-demand mode. */
    private volatile @Nullable PrefixCache heartbeat;

    /** Whether the registry is known to be too large for a copy, from this run or an earlier run. */
    private volatile boolean isOnDemand;

    private volatile boolean isClosed;

    /**
     * Where the services come from, and where their copies go.
     *
     * @param site the site from which the services are imported, or {@link SiteShare#LOCAL}
     * @param keys the key layout of the registry in that site
     * @param file holds the copy of all services. A directory next to it holds the copies of individual services
     * @param maxCopiedKeys the size of the largest registry that is copied as a whole
     */
    record Options(String site, DiscoveryKeys keys, Path file, int maxCopiedKeys, CatalogBudget budget) {
        /** Returns the keys in this site's cluster. */
        private DiscoveryKeys storedKeys() {
            return site.equals(SiteShare.LOCAL) ? keys : new SiteKeys(site).copyOf(keys);
        }

        private String label() {
            return site.equals(SiteShare.LOCAL) ? "the registry" : "the copy of the site " + site;
        }

        private Path directory() {
            return file.resolveSibling(file.getFileName() + ".d");
        }

        private Path heartbeatFile() {
            return directory().resolve("registry");
        }
    }

    /**
     * The latest search for a name that isn't followed.
     *
     * @param absentAt when the name was last confirmed to be absent, by {@link System#nanoTime}
     */
    private record Search(long startedAt, CompletableFuture<Void> done, OptionalLong absentAt) {}

    /** @param listener gets each change of a service, one at a time; empty if it is gone or no longer followed */
    FollowedServices(Client client, Options options, BiConsumer<String, Optional<ServiceSnapshot>> listener)
            throws IOException {
        this.client = client;
        this.options = options;
        this.listener = listener;
        this.serial = InternalClients.dispatcher(client).serialExecutor();
        this.single = Caffeine.newBuilder()
                .maximumSize(MAX_SERVICES)
                .expireAfterAccess(MAX_UNUSED)
                .executor(serial)
                .<String, Copy>removalListener(
                        (name, copy, cause) -> requireNonNull(copy).discard())
                .build();
        Files.createDirectories(options.directory());
        if (options.maxCopiedKeys() == Integer.MAX_VALUE
                || (options.maxCopiedKeys() > 0 && Files.exists(options.file()))) {
            copyAll();
        } else {
            isOnDemand = options.maxCopiedKeys() == 0 || Files.exists(options.heartbeatFile());
            savedServices().forEach(this::follow);
            detach(openHeartbeat().ready().thenRun(this::measure));
        }
    }

    private List<String> savedServices() throws IOException {
        try (Stream<Path> files = Files.list(options.directory())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(FILE_SUFFIX))
                    .map(name -> URLDecoder.decode(name.substring(0, name.length() - FILE_SUFFIX.length()), UTF_8))
                    .toList();
        }
    }

    /** No service has an empty name. */
    private PrefixCache openHeartbeat() {
        PrefixCache opened = PrefixCache.open(client, options.storedKeys().rootPrefix() + "/", options.heartbeatFile());
        heartbeat = opened;
        return opened;
    }

    private void measure() {
        whenDone(
                client.kv()
                        .async()
                        .get(Get.prefix(options.storedKeys().rootPrefix()).countOnly()),
                (found, failure) -> {
                    if (isClosed) {
                        return;
                    }
                    if (failure != null) {
                        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, serial)
                                .execute(this::measure);
                    } else if (found.count() <= options.maxCopiedKeys() && options.maxCopiedKeys() > 0) {
                        stopFollowingOnDemand();
                    } else {
                        followOnDemand(found.count());
                    }
                },
                serial);
    }

    private void stopFollowingOnDemand() {
        isOnDemand = false;
        single.asMap().values().forEach(Copy::discard);
        single.invalidateAll();
        PrefixCache previous = requireNonNull(heartbeat);
        heartbeat = null;
        previous.close();
        copyAll();
    }

    private void copyAll() {
        delete(options.heartbeatFile());
        Copy copy = new Copy(options.keys().rootPrefix(), options.file());
        whole = copy;
        detach(copy.catalog
                .ready()
                .thenAccept(services -> LOG.log(
                        System.Logger.Level.INFO, "loaded {0}; services: {1}", options.label(), services.size())));
        copy.catalog.addListener(update -> serial.execute(() -> {
            int keys = copy.catalog.rawSnapshot().size();
            if (keys > options.maxCopiedKeys() && whole == copy && copy.catalog.isReady() && !isClosed) {
                openHeartbeat();
                followOnDemand(keys);
                whole = null;
                copy.discard();
                // Keep following mixed-case names, which lower-case queries would not find.
                copy.names.stream()
                        .filter(name -> !name.equals(name.toLowerCase(Locale.ROOT)))
                        .limit(MAX_SERVICES)
                        .forEach(this::follow);
            }
        }));
    }

    private void followOnDemand(long keys) {
        isOnDemand = true;
        LOG.log(
                System.Logger.Level.INFO,
                "{0} has {1} keys and --copy-up-to is {2}, so services are loaded on demand",
                options.label(),
                keys,
                options.maxCopiedKeys());
    }

    private Copy follow(String name) {
        return single.get(
                name,
                absent -> new Copy(
                        options.keys().servicePrefix(name),
                        options.directory().resolve(URLEncoder.encode(name, UTF_8) + FILE_SUFFIX)));
    }

    /** Whether a name that the listener doesn't know may still be in the registry. */
    boolean isOnDemand() {
        return isOnDemand;
    }

    /**
     * Starts to follow those of these services that exist. Doesn't block. The future completes when the listener has
     * them, or after a timeout.
     *
     * @param interval for how long a name counts as unknown without another search
     */
    CompletableFuture<Void> load(Collection<String> names, Duration interval) {
        return CompletableFuture.allOf(names.stream()
                .filter(name -> !isFollowed(name))
                .map(name -> search(name, interval))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Also counts as a use of the service. */
    boolean isFollowed(String name) {
        Copy copy = single.getIfPresent(name);
        return copy != null && copy.filled.isDone();
    }

    private CompletableFuture<Void> search(String name, Duration interval) {
        Search previous = searches.getIfPresent(name);
        long now = System.nanoTime();
        if (previous != null && (!previous.done().isDone() || now - previous.startedAt() < interval.toNanos())) {
            return previous.done();
        }
        if (!searchPermits.tryAcquire()) {
            return LOADED;
        }
        CompletableFuture<Void> done =
                new CompletableFuture<Void>().completeOnTimeout(null, SEARCH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        searches.put(name, new Search(now, done, previous == null ? OptionalLong.empty() : previous.absentAt()));
        whenDone(
                client.kv()
                        .async()
                        .withTimeout(SEARCH_TIMEOUT)
                        .get(Get.prefix(options.storedKeys().servicePrefix(name))
                                .countOnly())
                        .thenComposeAsync(
                                found -> onFound(name, found.count(), new Search(now, done, OptionalLong.of(now))),
                                serial),
                (loaded, failure) -> done.complete(null));
        detach(done.thenRun(searchPermits::release));
        return done;
    }

    private CompletableFuture<Void> onFound(String name, long keys, Search absence) {
        if (keys == 0) {
            searches.put(name, absence);
        }
        return keys > 0 && isOnDemand && !isClosed ? follow(name).filled : LOADED;
    }

    /** Returns the maximum age of the data about a service, or of the finding that it does not exist. */
    Duration age(String name) {
        Copy copy = single.getIfPresent(name);
        Search search = searches.getIfPresent(name);
        if (copy != null) {
            return copy.age();
        }
        return search != null && search.absentAt().isPresent()
                ? Duration.ofNanos(System.nanoTime() - search.absentAt().getAsLong())
                : DnsZone.NEVER_FILLED;
    }

    /** Returns the time since the registry last responded. */
    Duration age() {
        Copy all = whole;
        PrefixCache own = heartbeat;
        if (all != null) {
            return all.age();
        }
        return own != null && isOnDemand && own.snapshot().revision() > 0 ? own.age() : DnsZone.NEVER_FILLED;
    }

    /** Returns why the registry rejects the agent; empty if it doesn't. */
    public Optional<String> rejection() {
        return catalog()
                .flatMap(ServiceCatalog::rejection)
                .or(() -> Optional.ofNullable(heartbeat).flatMap(PrefixCache::rejection));
    }

    /** Returns the catalog of all services, while the whole registry is copied. */
    public Optional<ServiceCatalog> catalog() {
        return Optional.ofNullable(whole).map(copy -> copy.catalog);
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.WARNING, "cannot delete an old registry copy: {0}", failure.toString());
        }
    }

    @Override
    public void close() {
        Runnable closeAll = () -> {
            catalog().ifPresent(ServiceCatalog::close);
            Optional.ofNullable(heartbeat).ifPresent(PrefixCache::close);
            single.asMap().values().forEach(copy -> copy.catalog.close());
        };
        isClosed = true;
        CompletableFuture.runAsync(closeAll, serial).join();
    }

    /** A catalog that feeds the listener. */
    private final class Copy {
        final ServiceCatalog catalog;

        /** Completes when the listener has got the services, from the registry or from the file. */
        final CompletableFuture<Void> filled = new CompletableFuture<>();

        private Set<String> names = Set.of();

        private boolean isDiscarded;
        private final AtomicReference<@Nullable CatalogUpdate> waiting = new AtomicReference<>();

        Copy(String prefix, Path file) {
            var kept =
                    new ServiceCatalog.Options(SelfPreservationOptions.defaults(), Optional.of(file), options.budget());
            this.catalog = options.site().equals(SiteShare.LOCAL)
                    ? ServiceCatalog.open(client, options.keys(), prefix, kept)
                    : ServiceCatalog.openSite(
                            client, new ServiceCatalog.Source(options.site(), options.keys(), prefix), kept);
            catalog.addListener(this::enqueue);
            // An empty registry causes no update. Any other registry counts as filled when its services have arrived.
            detach(catalog.ready().thenAccept(first -> {
                if (first.isEmpty()) {
                    filled.complete(null);
                }
            }));
        }

        /** Updates are merged while they wait, because each one would keep its version of the instances in memory. */
        private void enqueue(CatalogUpdate update) {
            if (waiting.getAndUpdate(earlier -> earlier == null ? update : merge(earlier, update)) == null) {
                serial.execute(() -> onUpdate(requireNonNull(waiting.getAndSet(null))));
            }
        }

        private static CatalogUpdate merge(CatalogUpdate earlier, CatalogUpdate later) {
            return new CatalogUpdate(
                    earlier.before(),
                    later.after(),
                    Set.copyOf(Sets.union(earlier.changed(), later.changed())),
                    later.revision());
        }

        private void onUpdate(CatalogUpdate update) {
            if (!isDiscarded && !isClosed) {
                names = update.after().keySet();
                update.changed()
                        .forEach(name -> listener.accept(
                                name, Optional.ofNullable(update.after().get(name))));
                if (!names.isEmpty()) {
                    filled.complete(null);
                }
            }
        }

        Duration age() {
            return filled.isDone() ? catalog.age() : DnsZone.NEVER_FILLED;
        }

        void discard() {
            if (!isDiscarded && !isClosed) {
                isDiscarded = true;
                catalog.close();
                names.forEach(name -> listener.accept(name, Optional.empty()));
                catalog.files().forEach(FollowedServices::delete);
            }
        }
    }
}
