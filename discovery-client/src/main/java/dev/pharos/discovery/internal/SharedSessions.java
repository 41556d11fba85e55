package dev.pharos.discovery.internal;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Shares one session among all components that need the same TTL, so that only one lease is renewed. Thread-safe. */
public final class SharedSessions {
    /** With authentication, each write and each renewal checks all keys of the lease. */
    private static final int MAX_KEYS = 1000;

    private final Client client;

    /** The same monitor guards the fields of the elements. */
    @GuardedBy("this")
    private final List<Shared> open = new ArrayList<>();

    private static final class Shared {
        final Session session;
        final Set<String> keys = new HashSet<>();
        int users;
        boolean isAttended;

        Shared(Session session) {
            this.session = session;
        }
    }

    public SharedSessions(Client client) {
        this.client = client;
    }

    /**
     * Starts to use a session. Owners of a key are told apart by their leases, so two uses with the same key get
     * different sessions.
     */
    public synchronized Use use(Duration ttl, String key) {
        Shared shared = open.stream()
                .filter(each ->
                        each.session.ttl().equals(ttl) && each.keys.size() < MAX_KEYS && !each.keys.contains(key))
                .findFirst()
                .orElse(null);
        if (shared == null) {
            shared = new Shared(InternalSessions.openResuming(client, ttl));
            open.add(shared);
        }
        shared.keys.add(key);
        shared.users++;
        return new Use(shared, key);
    }

    /** Returns the shortest TTL that is in use, apart from by this key. */
    synchronized Optional<Duration> shortestTtlWithout(String key) {
        return open.stream()
                .filter(each -> each.users > (each.keys.contains(key) ? 1 : 0))
                .map(each -> each.session.ttl())
                .min(Comparator.naturalOrder());
    }

    /** One use of a session, to be ended once. */
    public final class Use {
        private final Shared shared;
        private final String key;

        private Use(Shared shared, String key) {
            this.shared = shared;
            this.key = key;
        }

        public Session session() {
            return shared.session;
        }

        /** Lets the registry notice the end of this process, for all instances that are registered with the session. */
        public void attend() {
            ClusterChannel channel = client.rpc().channel();
            synchronized (SharedSessions.this) {
                if (!shared.isAttended && channel.mayUseExtensions()) {
                    shared.isAttended = true;
                    Subscription unused = shared.session.addListener(new PresenceReporter(channel));
                }
            }
        }

        /**
         * Closes the session if nothing else uses it.
         *
         * @param released completes when the key is no longer written with the session
         */
        public void end(CompletableFuture<?> released) {
            boolean isLast;
            synchronized (SharedSessions.this) {
                isLast = --shared.users == 0 && open.remove(shared);
            }
            if (isLast) {
                shared.session.close();
            }
            detach(released.thenRun(() -> {
                synchronized (SharedSessions.this) {
                    shared.keys.remove(key);
                }
            }));
        }
    }
}
