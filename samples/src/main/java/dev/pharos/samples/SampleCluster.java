package dev.pharos.samples;

import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import java.util.List;

/**
 * Provides the endpoints for a sample: those on the command line, or a server in this process while the sample runs.
 */
final class SampleCluster {
    private SampleCluster() {}

    /** The code of a sample. */
    interface SampleBody {
        void run(String... endpoints) throws InterruptedException;
    }

    /** The code of a sample that uses the recipes. */
    interface Application {
        void run(Pharos pharos) throws InterruptedException;
    }

    /** Your own application only needs {@code Pharos.connect("NAME")}, which finds the cluster in the environment. */
    static void runApplication(String[] endpoints, Application sample) throws InterruptedException {
        run(endpoints, urls -> {
            try (Pharos pharos = Pharos.connect(
                    "samples",
                    Client.builder().endpoints(List.of(urls)),
                    PharosOptions.defaults().withoutDiskCache())) {
                sample.run(pharos);
            }
        });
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
