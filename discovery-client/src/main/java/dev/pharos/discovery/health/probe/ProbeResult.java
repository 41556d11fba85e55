package dev.pharos.discovery.health.probe;

/**
 * The result of one run of a probe.
 *
 * @param reason a human-readable explanation, which is reduced to a single line and truncated if it is long
 */
public record ProbeResult(Health health, String reason) {
    private static final int MAX_REASON_LENGTH = 200;

    public ProbeResult {
        String line = reason.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
        reason = line.length() <= MAX_REASON_LENGTH ? line : line.substring(0, MAX_REASON_LENGTH) + "...";
    }

    public static ProbeResult passing() {
        return passing("");
    }

    public static ProbeResult passing(String reason) {
        return new ProbeResult(Health.PASSING, reason);
    }

    public static ProbeResult degraded(String reason) {
        return new ProbeResult(Health.DEGRADED, reason);
    }

    public static ProbeResult failing(String reason) {
        return new ProbeResult(Health.FAILING, reason);
    }

    /** Returns a failing result whose reason is the innermost cause with a message. */
    public static ProbeResult failing(Throwable failure) {
        Throwable described = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause.getMessage() != null) {
                described = cause;
            }
        }
        String name = described.getClass().getSimpleName();
        return failing(described.getMessage() == null ? name : name + ": " + described.getMessage());
    }

    /** Returns this result, with its health raised to {@code limit} if it is worse than the limit. */
    public ProbeResult limitedTo(Health limit) {
        return new ProbeResult(health.orBetter(limit), reason);
    }

    @Override
    public String toString() {
        return reason.isEmpty() ? health.text() : health.text() + ": " + reason;
    }
}
