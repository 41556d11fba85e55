package dev.pharos.discovery.catalog;

import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import com.google.common.math.LongMath;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.internal.InstanceCodec;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.recipes.cache.InternalCaches;
import dev.pharos.wire.Internal;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The memory for the records of one or more catalogs. Any service can write records of any size and number, so each
 * record is charged for its decoded size before it is decoded.
 *
 * <p>A record that exceeds the limit of its service is left out. If the total is full, the largest service loses its
 * last records, so that it makes no difference which service was read first.
 *
 * <p>Thread-safe: this object's monitor guards all ledgers. Fields that are reached through another ledger or group
 * have no {@code GuardedBy}, because Error Prone can't tell that these belong to the same budget.
 *
 * @hidden
 */
@Internal
public final class CatalogBudget {
    /** Enough for about 18,000 instances with a few attributes each. */
    public static final long DEFAULT_SERVICE_BYTES = 32 << 20;

    private static final System.Logger LOG = System.getLogger(ServiceCatalog.class.getName());

    /** The entries of a record in the ledger, the cache and the catalog. */
    private static final int RECORD_BYTES = 320;

    /** The objects of one tag, or of one entry of a map. */
    private static final int ENTRY_BYTES = 112;

    /** Limits the memory for the names of truncated services, because any writer can choose those names. */
    private static final int MAX_REPORTED_SERVICES = 1000;

    private static final int MAX_REPORTED_CHARS = 256;

    private final long totalBytes;
    private final long serviceBytes;
    private final FairBudget lostInstances;

    private final NavigableSet<GroupUsage> bySize = new TreeSet<>(
            Comparator.<GroupUsage>comparingLong(usage -> usage.bytes).thenComparingLong(usage -> usage.number));

    private long usedBytes;

    @GuardedBy("this")
    private long nextNumber;

    @GuardedBy("this")
    private final Multiset<String> truncatedServices = TreeMultiset.create();

    private CatalogBudget(long totalBytes, long serviceBytes, long lostBytes) {
        this.totalBytes = totalBytes;
        this.serviceBytes = serviceBytes;
        this.lostInstances = new FairBudget(lostBytes);
    }

    /**
     * Returns a budget for a process that follows all services. Two thirds are for the records, and one service may
     * take half of those. The rest is for lost instances, which are smaller without their stored form.
     */
    public static CatalogBudget ofTotal(long bytes) {
        return new CatalogBudget(bytes / 3 * 2, bytes / 3, bytes / 3);
    }

    /** Returns a budget without a total, for an application, which chooses the services that it watches. */
    public static CatalogBudget perService(long bytes) {
        return new CatalogBudget(Long.MAX_VALUE, bytes, LongMath.saturatedMultiply(bytes, 2));
    }

    public synchronized long usedBytes() {
        return usedBytes + lostInstances.usedBytes();
    }

    /** Returns the names of the services that lack records. */
    public synchronized List<String> truncatedServices() {
        return List.copyOf(truncatedServices.elementSet());
    }

    /** Opens an account for the instances of a service that are kept although the registry has lost them. */
    Account openForLost(String service) {
        return lostInstances.open(new Tenant(Tenant.Kind.USER, service));
    }

    @Override
    public String toString() {
        return "CatalogBudget[" + usedBytes() + " bytes used, " + serviceBytes + " per service]";
    }

    /** Opens the accounts of one catalog. */
    Ledger open(InstanceCodec codec) {
        return new Ledger(codec);
    }

    /**
     * The catalog keeps the stored pair and the decoded record, whose name and ID repeat the key. Unlike
     * {@code JsonSize}, this estimates the record and not a tree of JSON values, which would halve the number of
     * instances that fit.
     */
    private static long sizeOf(KeyValue pair) {
        Bytes json = pair.value();
        long entries = 1;
        for (int i = 0; i < json.length(); i++) {
            // Lenient parsers also accept semicolons. A string may itself be JSON, which Consul's API decodes.
            entries += json.byteAt(i) == ',' || json.byteAt(i) == ';' ? 1 : 0;
        }
        return RECORD_BYTES + 3L * (pair.key().length() + json.length()) + ENTRY_BYTES * entries;
    }

    /** Overrides and settings have their own limit, so that a service cannot displace an operator's records. */
    private record Group(String service, boolean isInstances) {}

    /** The records of one group in one catalog, with their sizes. */
    private final class GroupUsage {
        final Ledger ledger;
        final Group group;
        final long number = nextNumber++;

        final NavigableMap<Bytes, Long> records = new TreeMap<>();

        long bytes;

        GroupUsage(Ledger ledger, Group group) {
            this.ledger = ledger;
            this.group = group;
        }

        /** Sets the size of a record; 0 removes it. */
        void set(Bytes key, long size) {
            Long before = size == 0 ? records.remove(key) : records.put(key, size);
            long growth = size - (before == null ? 0 : before);
            bySize.remove(this);
            bytes += growth;
            usedBytes += growth;
            if (records.isEmpty()) {
                ledger.groups.remove(group);
            } else {
                bySize.add(this);
            }
        }

        void leaveOut(Bytes key) {
            set(key, 0);
            ledger.report(group.service());
        }
    }

    /** The memory usage of the services of one catalog. */
    final class Ledger implements InternalCaches.Admission {
        private final InstanceCodec codec;

        private final Map<Group, GroupUsage> groups = new HashMap<>();

        private final Set<String> truncated = new HashSet<>();

        /** Empty unless a load or a refill is incomplete. */
        @GuardedBy("CatalogBudget.this")
        private final Set<String> truncatedBeforeLoad = new HashSet<>();

        /** What the metrics show. */
        @GuardedBy("CatalogBudget.this")
        private Set<String> reported = Set.of();

        private final List<Bytes> evicted = new ArrayList<>();

        private Runnable evictionListener = () -> {};

        private boolean isTruncated;

        private Ledger(InstanceCodec codec) {
            this.codec = codec;
        }

        @Override
        public void onEviction(Runnable listener) {
            synchronized (CatalogBudget.this) {
                evictionListener = listener;
            }
        }

        @Override
        public void add(KeyValue pair) {
            long size = sizeOf(pair);
            groupOf(pair.key()).ifPresent(group -> {
                synchronized (CatalogBudget.this) {
                    GroupUsage own = groups.computeIfAbsent(group, first -> new GroupUsage(this, group));
                    own.set(pair.key(), size);
                    if (own.bytes > serviceBytes || !makeRoom(own)) {
                        own.leaveOut(pair.key());
                    }
                }
            });
        }

        @GuardedBy("CatalogBudget.this")
        private boolean makeRoom(GroupUsage own) {
            while (usedBytes > totalBytes) {
                GroupUsage largest = bySize.last();
                if (largest.bytes <= own.bytes) {
                    return false;
                }
                Bytes key = largest.records.lastKey();
                largest.leaveOut(key);
                largest.ledger.evicted.add(key);
                if (largest.ledger != this && largest.ledger.evicted.size() == 1) {
                    largest.ledger.evictionListener.run();
                }
            }
            return true;
        }

        private void report(String service) {
            isTruncated = true;
            if (truncated.size() < MAX_REPORTED_SERVICES
                    && service.length() <= MAX_REPORTED_CHARS
                    && truncated.add(service)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "ignoring some records of service {0}, because they exceed its share of the catalog memory"
                                + " (at most {1} KiB); register fewer or smaller instances, or give this process more"
                                + " memory for the catalog",
                        service,
                        serviceBytes >> 10);
            }
        }

        @Override
        public void remove(Bytes key) {
            synchronized (CatalogBudget.this) {
                groupOf(key).map(groups::get).ifPresent(usage -> usage.set(key, 0));
            }
        }

        @Override
        public boolean has(Bytes key) {
            synchronized (CatalogBudget.this) {
                return groupOf(key)
                        .map(groups::get)
                        .filter(usage -> usage.records.containsKey(key))
                        .isPresent();
            }
        }

        @Override
        public List<Bytes> takeEvicted() {
            synchronized (CatalogBudget.this) {
                List<Bytes> keys = List.copyOf(evicted);
                evicted.clear();
                return keys;
            }
        }

        @Override
        public void clear() {
            synchronized (CatalogBudget.this) {
                for (GroupUsage usage : groups.values()) {
                    bySize.remove(usage);
                    usedBytes -= usage.bytes;
                }
                groups.clear();
                evicted.clear();
                onRefillStarted();
            }
        }

        @Override
        public void onRefillStarted() {
            synchronized (CatalogBudget.this) {
                if (truncatedBeforeLoad.size() < MAX_REPORTED_SERVICES) {
                    truncatedBeforeLoad.addAll(truncated);
                }
                truncated.clear();
                isTruncated = false;
            }
        }

        @Override
        public void onLoaded() {
            synchronized (CatalogBudget.this) {
                truncatedBeforeLoad.clear();
            }
        }

        @Override
        public boolean isTruncated() {
            synchronized (CatalogBudget.this) {
                return isTruncated;
            }
        }

        /** The events of a revision are held only briefly, and those of one stream arrive one after the other. */
        @Override
        public long maxRevisionBytes() {
            return Math.max(1, serviceBytes / 4);
        }

        /** Returns the services that lack records, and reports them. */
        Set<String> publishTruncated() {
            synchronized (CatalogBudget.this) {
                withdrawReport();
                // During a load, the caller may still be handling changes from before it.
                reported = Set.copyOf(Sets.union(truncated, truncatedBeforeLoad));
                truncatedServices.addAll(reported);
                return reported;
            }
        }

        void withdrawReport() {
            synchronized (CatalogBudget.this) {
                reported.forEach(truncatedServices::remove);
                reported = Set.of();
            }
        }

        private Optional<Group> groupOf(Bytes key) {
            return codec.parseKey(key).map(parsed -> new Group(parsed.service(), parsed.keyType() == KeyType.INSTANCE));
        }
    }
}
