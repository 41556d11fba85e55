package dev.pharos.benchmarks.load;

/**
 * The result of a load: the number of successful and failed requests, the text of the first failure, the duration and
 * the latencies.
 */
public record LoadResult(long answers, long failures, String firstFailure, long nanos, Latencies latencies) {
    public double perSecond() {
        return answers * 1e9 / Math.max(1, nanos);
    }

    public double micros(double share) {
        return latencies.percentile(share) / 1e3;
    }

    /**
     * Returns this result if it is valid.
     *
     * @throws LoadException if more than one request in a thousand failed
     */
    public LoadResult verified() {
        if (failures * 1000 > answers) {
            throw new LoadException(failures + " of " + (answers + failures) + " failed: " + firstFailure, null);
        }
        return this;
    }
}
