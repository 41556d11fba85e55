package dev.pharos.haproxy.registry;

import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.haproxy.registry.RetentionOptions.BelowMinimum;
import dev.pharos.wire.internal.FairBudget.Account;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Retains the lost instances of one service, so that it doesn't become empty by accident.
 *
 * <pre>
 *   available --fails, or disappears without deregistering--&gt; lost
 *   lost --too few instances are left--&gt; retained
 *   lost, retained --is available again--&gt; available
 *   lost, retained --enough instances are left, or the timeout is over--&gt; forgotten
 *   any --drains, or is taken out by an operator--&gt; forgotten
 * </pre>
 *
 * <p>This comes after the catalog's self-preservation, which only reacts to a mass loss within a short time. Retention
 * looks at how many instances remain, however slowly the others were lost, and also keeps failing ones.
 *
 * <p>Not thread-safe; the caller passes the time in.
 */
final class InstanceRetention {
    private final RetentionOptions options;
    private final Account memory;
    private long lostBytes;
    private long takenOutRevision;
    private final Map<String, KnownInstance> known = new LinkedHashMap<>();
    private ServiceSettings settings = ServiceSettings.EMPTY;

    private record KnownInstance(ServiceInstance instance, long seen) {}

    /** @param memory bounds the lost instances of a service that keeps replacing them */
    InstanceRetention(RetentionOptions options, Account memory) {
        this.memory = memory;
        this.options = options;
    }

    /** Returns the snapshot with the instances that are retained. */
    ServiceSnapshot retain(ServiceSnapshot now, long nanos) {
        // A service that has disappeared completely has no settings any more; the last ones apply.
        settings = now.isEmpty() ? settings : now.settings();
        recordInstances(now, nanos);
        if (now.available().size() >= minimum()) {
            known.keySet().removeIf(id -> now.find(id).isEmpty());
            memory.release(lostBytes);
            lostBytes = 0;
            return now;
        }
        if (belowMinimum() == BelowMinimum.DROP) {
            return now;
        }
        ServiceSnapshot kept = now;
        for (KnownInstance one : known.values()) {
            if (isLost(now, one.instance().id())) {
                kept = kept.withPreserved(one.instance());
            }
        }
        return kept == now ? now : kept.with(settings);
    }

    /**
     * Forgets the lost instances that an operator has taken out. Returns the snapshot with a revision that includes
     * those overrides, because a drain waits until the proxy has acknowledged its revision.
     */
    ServiceSnapshot forgetTakenOut(ServiceSnapshot now, ServiceCatalog.State catalog) {
        boolean isChanged = known.values()
                .removeIf(one ->
                        isLost(now, one.instance().id()) && catalog.isTakenOut().test(one.instance()));
        // The registry's revision can go back when it is restored.
        takenOutRevision = isChanged ? catalog.revision() : Math.min(takenOutRevision, catalog.revision());
        return now.revision() < takenOutRevision ? now.withRevision(takenOutRevision) : now;
    }

    private void recordInstances(ServiceSnapshot now, long nanos) {
        for (ServiceInstance instance : now.instances()) {
            // The link to another site decides how long its instances stay.
            if (instance.isAvailable() && instance.site().equals(SiteShare.LOCAL)) {
                known.put(instance.id(), new KnownInstance(instance, nanos));
            } else if (instance.status() != InstanceStatus.FAILING) {
                known.remove(instance.id());
            }
        }
        memory.release(lostBytes);
        lostBytes = 0;
        for (Iterator<KnownInstance> each = known.values().iterator(); each.hasNext(); ) {
            KnownInstance next = each.next();
            long bytes = now.find(next.instance().id()).isEmpty() ? DiscoveryJsonCodec.heapBytes(next.instance()) : 0;
            if (nanos - next.seen() > options.timeout().toNanos() || (bytes > 0 && !memory.tryCharge(bytes))) {
                each.remove();
            } else {
                lostBytes += bytes;
            }
        }
    }

    private static boolean isLost(ServiceSnapshot now, String id) {
        return now.find(id)
                .map(instance -> instance.status() == InstanceStatus.FAILING)
                .orElse(true);
    }

    private int minimum() {
        try {
            return settings.get(RetentionOptions.MINIMUM).map(Integer::parseInt).orElse(options.minimum());
        } catch (NumberFormatException unfit) {
            return options.minimum();
        }
    }

    private BelowMinimum belowMinimum() {
        return switch (settings.get(RetentionOptions.EMPTY).orElse("").toLowerCase(Locale.ROOT)) {
            case "keep" -> BelowMinimum.KEEP;
            case "drop" -> BelowMinimum.DROP;
            default -> options.belowMinimum();
        };
    }

    /** Returns whether no instance is known that could be retained. */
    boolean isBlank() {
        return known.isEmpty();
    }
}
