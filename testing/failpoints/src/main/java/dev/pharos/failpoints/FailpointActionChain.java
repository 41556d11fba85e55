package dev.pharos.failpoints;

import dev.pharos.kvstore.failpoint.Failpoint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;

/**
 * The parsed actions of one gofail term. Each hit runs the first action whose conditions hold. The conditions have
 * counters, so an instance belongs to one activation of one failpoint. Thread-safe.
 */
final class FailpointActionChain implements Failpoint.Action {
    private final String text;
    private final List<Link> links;

    FailpointActionChain(String text, List<Link> links) {
        this.text = text;
        this.links = List.copyOf(links);
    }

    static FailpointActionChain parse(String term) {
        return new FailpointTermParser(term, () -> ThreadLocalRandom.current().nextDouble()).parse();
    }

    String text() {
        return text;
    }

    @Override
    public Optional<String> execute(Failpoint failpoint) {
        for (Link link : links) {
            if (link.matches()) {
                return link.action().execute(failpoint);
            }
        }
        return Optional.empty();
    }

    /** An action with its conditions, all of which must hold. */
    record Link(List<Condition> conditions, FailpointAction action) {
        Link {
            conditions = List.copyOf(conditions);
        }

        boolean matches() {
            for (Condition condition : conditions) {
                if (!condition.holds()) {
                    return false;
                }
            }
            return true;
        }
    }

    /** A condition for running an action. */
    sealed interface Condition {
        boolean holds();
    }

    /** {@code N*}: holds for the first N hits that reach it. */
    record Times(AtomicLong left) implements Condition {
        @Override
        public boolean holds() {
            return left.getAndUpdate(hits -> Math.max(0, hits - 1)) > 0;
        }
    }

    /**
     * {@code N%}: holds for this share of the hits. The random source returns numbers from 0 (inclusive) to 1
     * (exclusive).
     */
    record Share(double share, DoubleSupplier random) implements Condition {
        @Override
        public boolean holds() {
            return random.getAsDouble() < share;
        }
    }
}
