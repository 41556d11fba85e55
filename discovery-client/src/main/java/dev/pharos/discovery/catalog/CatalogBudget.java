package dev.pharos.discovery.catalog;

import static java.util.Objects.requireNonNull;

import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.internal.InstanceCodec;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.wire.Internal;
import dev.pharos.wire.internal.budget.FairBudget;
import dev.pharos.wire.internal.budget.FairBudget.Account;
import dev.pharos.wire.internal.budget.JsonSize;
import dev.pharos.wire.internal.budget.Tenant;
import dev.pharos.wire.registry.DiscoveryKeys.KeyType;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The memory for the records of one or more catalogs. Any service can write records of any size and number, so each
 * record is charged for what it will take when it is decoded, before it is decoded. The records that exceed the limit of
 * their service or its share of the total are left out. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class CatalogBudget {
    /** Enough for about 17,000 instances with a few attributes each. */
    public static final long DEFAULT_SERVICE_BYTES = 32 << 20;

    private static final System.Logger LOG = System.getLogger(ServiceCatalog.class.getName());

    /** The entries of a record in the cache and in the catalog. */
    private static final int RECORD_BYTES = 256;

    /** Bounds the names of the services that were truncated, which writers choose. */
    private static final int MAX_REPORTED_SERVICES = 1000;

    private static final int MAX_REPORTED_CHARS = 256;

    private final FairBudget memory;
    private final long serviceBytes;
    private final AtomicInteger truncatedServices = new AtomicInteger();

    private CatalogBudget(long totalBytes, long serviceBytes) {
        this.memory = new FairBudget(totalBytes);
        this.serviceBytes = serviceBytes;
    }

    /** Returns a budget for a process that follows all services. One service may take a quarter of it. */
    public static CatalogBudget ofTotal(long totalBytes) {
        return new CatalogBudget(totalBytes, totalBytes / 4);
    }

    /** Returns a budget without a total, for an application, which chooses the services that it follows. */
    public static CatalogBudget perService(long serviceBytes) {
        return new CatalogBudget(Long.MAX_VALUE, serviceBytes);
    }

    public long usedBytes() {
        return memory.usedBytes();
    }

    public long serviceBytes() {
        return serviceBytes;
    }

    /** Returns the number of services that lack records. */
    public int truncatedServices() {
        return truncatedServices.get();
    }

    /** Opens the accounts of one catalog. */
    Ledger open(InstanceCodec codec) {
        return new Ledger(codec);
    }

    /** What the services of one catalog hold. Its cache makes the calls one at a time. */
    final class Ledger implements PrefixCache.Admission {
        private final InstanceCodec codec;
        private final Map<Group, Long> bytes = new HashMap<>();
        private final Map<Group, Account> accounts = new HashMap<>();
        private final Set<String> truncated = ConcurrentHashMap.newKeySet();

        /** Overrides and settings have their own limit, so that a service cannot crowd out those of an operator. */
        private record Group(String service, boolean isInstances) {}

        private boolean isTruncated;

        private Ledger(InstanceCodec codec) {
            this.codec = codec;
        }

        @Override
        public boolean tryAdd(KeyValue pair) {
            Optional<Group> found = groupOf(pair);
            if (found.isEmpty()) {
                return false;
            }
            Group group = found.get();
            long size = sizeOf(pair);
            long held = bytes.getOrDefault(group, 0L);
            Account account = held > 0 ? requireNonNull(accounts.get(group)) : openAccount(group);
            if (held + size > serviceBytes || !account.tryCharge(size)) {
                report(group.service());
                return false;
            }
            bytes.put(group, held + size);
            accounts.put(group, account);
            return true;
        }

        private Account openAccount(Group group) {
            return memory.open(new Tenant(Tenant.Kind.USER, group.service() + (group.isInstances() ? "" : "/")));
        }

        private void report(String service) {
            isTruncated = true;
            if (truncated.size() < MAX_REPORTED_SERVICES
                    && service.length() <= MAX_REPORTED_CHARS
                    && truncated.add(service)) {
                truncatedServices.incrementAndGet();
                LOG.log(
                        System.Logger.Level.WARNING,
                        "some records of the service {0} are ignored, because they exceed its share of the memory ({1} KiB"
                                + " at most). Register fewer or smaller instances, or give this process more memory for them",
                        service,
                        serviceBytes >> 10);
            }
        }

        @Override
        public void remove(KeyValue pair) {
            Group group = groupOf(pair).orElseThrow();
            long size = sizeOf(pair);
            requireNonNull(accounts.get(group)).release(size);
            if (bytes.merge(group, -size, Long::sum) == 0) {
                bytes.remove(group);
                accounts.remove(group);
            }
        }

        @Override
        public void clear() {
            accounts.values().forEach(Account::close);
            accounts.clear();
            bytes.clear();
            truncatedServices.addAndGet(-truncated.size());
            truncated.clear();
            isTruncated = false;
        }

        @Override
        public boolean isTruncated() {
            return isTruncated;
        }

        /** Returns the services that lack records. Thread-safe. */
        Set<String> truncated() {
            return Set.copyOf(truncated);
        }

        private Optional<Group> groupOf(KeyValue pair) {
            return codec.parseKey(pair.key()).map(key -> new Group(key.service(), key.keyType() == KeyType.INSTANCE));
        }

        /** The catalog keeps the stored pair and the decoded record, whose name and ID repeat the key. */
        private static long sizeOf(KeyValue pair) {
            return RECORD_BYTES + 3L * pair.key().length() + pair.value().length() + JsonSize.heapBytes(pair.value());
        }
    }
}
