package dev.pharos.discovery;

import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Waits until a {@link ServiceView} reaches a state. */
public final class SnapshotWaiter {
    private SnapshotWaiter() {}

    /** Returns the first snapshot that meets the condition. */
    public static ServiceSnapshot awaitSnapshot(ServiceView view, Predicate<ServiceSnapshot> condition) {
        CompletableFuture<ServiceSnapshot> seen = new CompletableFuture<>();
        Subscription subscription = view.addListener((before, after) -> {
            if (condition.test(after)) {
                seen.complete(after);
            }
        });
        try {
            return seen.join();
        } finally {
            subscription.close();
        }
    }

    /** Waits until exactly these instances are available. */
    public static ServiceSnapshot awaitAvailable(ServiceView view, Set<String> ids) {
        return awaitSnapshot(view, snapshot -> availableIds(snapshot).equals(ids));
    }

    public static Set<String> availableIds(ServiceSnapshot snapshot) {
        return snapshot.available().stream().map(ServiceInstance::id).collect(Collectors.toSet());
    }
}
