package dev.pharos.testkit.linearizability.models;

import java.util.Optional;

/** The output of an operation on a register. */
public sealed interface RegisterOutput<V> {
    Optional<V> observed();

    /** A write or a successful compare-and-set has taken effect. */
    record Done<V>() implements RegisterOutput<V> {
        @Override
        public Optional<V> observed() {
            return Optional.empty();
        }
    }

    /** The value that a read or a failed compare-and-set found. */
    record Observed<V>(V value) implements RegisterOutput<V> {
        @Override
        public Optional<V> observed() {
            return Optional.of(value);
        }
    }
}
