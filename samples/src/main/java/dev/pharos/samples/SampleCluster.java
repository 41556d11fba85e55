package dev.pharos.samples;

import dev.pharos.server.embedded.LocalCluster;

/**
 * Provides the endpoints for a sample: those on the command line, or a server in this process while the sample runs.
 */
final class SampleCluster {
    private SampleCluster() {}

    /** The code of a sample. */
    interface SampleBody {
        void run(String... endpoints) throws InterruptedException;
    }

    static void run(String[] endpoints, SampleBody sample) throws InterruptedException {
        if (endpoints.length > 0) {
            sample.run(endpoints);
            return;
        }
        try (TemporaryDirectory directory = TemporaryDirectory.create("pharos-sample");
                LocalCluster cluster = LocalCluster.start(directory.path())) {
            sample.run(cluster.clientUrl());
        }
    }
}
