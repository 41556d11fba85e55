package dev.pharos.testkit.linearizability.models;

import java.util.Optional;

/** The operations of a register and their effects. */
public sealed interface RegisterInput<V> {
    V next(V current);

    RegisterOutput<V> answer(V current);

    /** The value that the operation writes if it changes the register. */
    Optional<V> installs();

    /** The value that the operation observed. If its outcome is unknown, the value that its effect depends on. */
    Optional<V> sees(Optional<RegisterOutput<V>> output);

    /** Reads the register. */
    record Read<V>() implements RegisterInput<V> {
        @Override
        public V next(V current) {
            return current;
        }

        @Override
        public RegisterOutput<V> answer(V current) {
            return new RegisterOutput.Observed<>(current);
        }

        @Override
        public Optional<V> installs() {
            return Optional.empty();
        }

        @Override
        public Optional<V> sees(Optional<RegisterOutput<V>> output) {
            return output.flatMap(RegisterOutput::observed);
        }
    }

    /** Sets the register. */
    record Write<V>(V value) implements RegisterInput<V> {
        @Override
        public V next(V current) {
            return value;
        }

        @Override
        public RegisterOutput<V> answer(V current) {
            return new RegisterOutput.Done<>();
        }

        @Override
        public Optional<V> installs() {
            return Optional.of(value);
        }

        @Override
        public Optional<V> sees(Optional<RegisterOutput<V>> output) {
            return Optional.empty();
        }
    }

    /**
     * Writes {@code update} if the current value is {@code expected}. Otherwise it changes nothing and returns the
     * current value.
     */
    record CompareAndSet<V>(V expected, V update) implements RegisterInput<V> {
        @Override
        public V next(V current) {
            return current.equals(expected) ? update : current;
        }

        @Override
        public RegisterOutput<V> answer(V current) {
            return current.equals(expected) ? new RegisterOutput.Done<>() : new RegisterOutput.Observed<>(current);
        }

        @Override
        public Optional<V> installs() {
            return Optional.of(update);
        }

        @Override
        public Optional<V> sees(Optional<RegisterOutput<V>> output) {
            Optional<V> found = output.flatMap(RegisterOutput::observed);
            return found.isPresent() ? found : Optional.of(expected);
        }
    }
}
