package dev.pharos.server.observation.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts requests by their duration, finely enough for the percentiles of the console's charts. Thread-safe. */
public final class RequestLatencies {
    private static final int BUCKET_BITS = 2;
    private static final int BUCKETS_PER_DOUBLING = 1 << BUCKET_BITS;

    /** About a minute; longer requests count as this long. */
    private static final long MAX_NANOS = (1L << 36) - 1;

    private final LongAdder[] counts =
            Stream.generate(LongAdder::new).limit(bucketOf(MAX_NANOS) + 1L).toArray(LongAdder[]::new);

    /** The requests of a period, with the median and the 99th percentile of their durations; 0 without requests. */
    public record Period(long requests, long medianNanos, long p99Nanos) {}

    public void record(long nanos) {
        counts[bucketOf(Math.max(BUCKETS_PER_DOUBLING, Math.min(MAX_NANOS, nanos)))].increment();
    }

    private static int bucketOf(long nanos) {
        int shift = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos) - BUCKET_BITS;
        return shift * BUCKETS_PER_DOUBLING + (int) (nanos >> shift) - BUCKETS_PER_DOUBLING;
    }

    /** Returns the requests since the last call. */
    public Period endPeriod() {
        long[] period = Arrays.stream(counts).mapToLong(LongAdder::sumThenReset).toArray();
        long requests = Arrays.stream(period).sum();
        return requests == 0
                ? new Period(0, 0, 0)
                : new Period(requests, percentile(period, requests * 0.5), percentile(period, requests * 0.99));
    }

    /** Returns the middle of the bucket with this rank, which is at most an eighth off. */
    private static long percentile(long[] period, double rank) {
        int bucket = 0;
        for (long seen = period[0]; seen < rank; seen += period[bucket]) {
            bucket++;
        }
        long width = 1L << (bucket / BUCKETS_PER_DOUBLING);
        return (BUCKETS_PER_DOUBLING + bucket % BUCKETS_PER_DOUBLING) * width + width / 2;
    }
}
