package dev.pharos.raft.check;

/**
 * Assertions that stay enabled in production. A violation is a bug in this library: the check throws, the member stops,
 * and it acknowledges no further requests, because a wrong result is worse than none.
 *
 * <p>The overloads take numbers as arguments, so that a passing check builds no string.
 */
public final class Invariant {
    private Invariant() {}

    public static void check(boolean holds, String fact) {
        if (!holds) {
            throw new InvariantViolationException(fact);
        }
    }

    public static void check(boolean holds, String fact, long value) {
        if (!holds) {
            throw new InvariantViolationException(fact + " (" + value + ")");
        }
    }

    public static void check(boolean holds, String fact, long first, long second) {
        if (!holds) {
            throw new InvariantViolationException(fact + " (" + first + ", " + second + ")");
        }
    }

    /**
     * Thrown when an {@link Invariant} is violated, which is a bug. Don't catch it to continue, only to stop the member
     * and report the message.
     */
    public static final class InvariantViolationException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        InvariantViolationException(String fact) {
            super("invariant violated: " + fact);
        }
    }
}
