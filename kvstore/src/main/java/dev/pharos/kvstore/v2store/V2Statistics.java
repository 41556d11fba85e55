package dev.pharos.kvstore.v2store;

import static java.util.Objects.requireNonNull;

import dev.pharos.kvstore.v2store.V2Event.Action;
import dev.pharos.kvstore.v2store.V2Listing.Scope;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts the operations on the v2 tree since this member has opened it. Thread-safe. */
public final class V2Statistics {

    /** Counters for the constants of an enum. */
    public static final class Counts<K extends Enum<K>> {
        private final Map<K, LongAdder> successes = new HashMap<>();
        private final Map<K, LongAdder> failures = new HashMap<>();

        private Counts(K[] kinds) {
            for (K kind : kinds) {
                successes.put(kind, new LongAdder());
                failures.put(kind, new LongAdder());
            }
        }

        public void countSuccess(K kind) {
            requireNonNull(successes.get(kind)).increment();
        }

        public void countFailure(K kind) {
            requireNonNull(failures.get(kind)).increment();
        }

        public long successes(K kind) {
            return requireNonNull(successes.get(kind)).sum();
        }

        public long failures(K kind) {
            return requireNonNull(failures.get(kind)).sum();
        }
    }

    private final Counts<Action> writes = new Counts<>(Action.values());
    private final Counts<Scope> reads = new Counts<>(Scope.values());
    private final AtomicLong watchRequests = new AtomicLong();

    public Counts<Action> writes() {
        return writes;
    }

    public Counts<Scope> reads() {
        return reads;
    }

    public void countWatch() {
        watchRequests.incrementAndGet();
    }

    public long watchRequests() {
        return watchRequests.get();
    }
}
