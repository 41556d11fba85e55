package dev.pharos.benchmarks.compare;

import dev.pharos.benchmarks.load.LoadResult;

/**
 * The result of a load, with the processor time in seconds of server and generator, and the share of the machine that
 * other processes used.
 */
record MeasuredResult(LoadResult load, double serverSeconds, double clientSeconds, double foreignShare) {
    double serverMicros() {
        return serverMicrosPer(load.answers());
    }

    double serverMicrosPer(long count) {
        return serverSeconds * 1e6 / Math.max(1, count);
    }

    double clientMicros() {
        return clientSeconds * 1e6 / Math.max(1, load.answers());
    }
}
