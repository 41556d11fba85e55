package dev.pharos.server.observation.metrics;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Scrapes a server's metrics as Prometheus does. */
final class Scrape {
    private Scrape() {}

    static String text(ServerMetrics metrics) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        metrics.write(out);
        return out.toString(StandardCharsets.UTF_8);
    }

    static Exposition of(ServerMetrics metrics) {
        return Exposition.parse(text(metrics));
    }
}
