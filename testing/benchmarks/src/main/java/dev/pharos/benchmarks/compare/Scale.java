package dev.pharos.benchmarks.compare;

/** The scale of a comparison: seconds per load, and numbers of keys, leases and so on. */
record Scale(
        int seconds,
        int warmUpSeconds,
        int keys,
        int leases,
        int leaseSeconds,
        int bigValues,
        int lists,
        int overwritten) {
    /** Only checks that everything runs. The results mean nothing. */
    static final Scale SMOKE = new Scale(1, 1, 20_000, 500, 2, 20, 1, 5_000);

    /** Runs all loads once against each server, in about five minutes for one server. */
    static final Scale QUICK = new Scale(4, 10, 1_000_000, 20_000, 15, 500, 2, 100_000);

    /** For published results. */
    static final Scale FULL = new Scale(10, 20, 1_000_000, 100_000, 40, 2_000, 3, 300_000);

    /**
     * Changes the number of leases and their TTL. On a busy machine, granting many leases may take longer than their
     * TTL.
     */
    Scale withLeases(int number, int secondsToLive) {
        return new Scale(seconds, warmUpSeconds, keys, number, secondsToLive, bigValues, lists, overwritten);
    }

    static Scale parse(String name) {
        return switch (name) {
            case "smoke" -> SMOKE;
            case "quick" -> QUICK;
            case "full" -> FULL;
            default -> throw new IllegalArgumentException("a scale is smoke, quick or full, not " + name);
        };
    }
}
