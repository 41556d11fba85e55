package dev.pharos.cli.etcd.commands;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.OptionalDouble;

/** Reads the resident memory of a member from its metrics. */
final class ResidentMemory {
    private static final String METRIC = "process_resident_memory_bytes ";
    private static final int TIMEOUT_MILLIS = 5_000;

    private ResidentMemory() {}

    /** The memory in bytes; empty if it can't be read. */
    static OptionalDouble readBytes(String endpoint) {
        String address = endpoint.contains("://") ? endpoint : "http://" + endpoint;
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(address + "/metrics").toURL().openConnection();
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try (BufferedReader lines =
                    new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
                return lines.lines()
                        .filter(line -> line.startsWith(METRIC))
                        .mapToDouble(line -> Double.parseDouble(line.substring(METRIC.length())))
                        .findFirst();
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            // The caller reports that the metric is not available.
            return OptionalDouble.empty();
        }
    }
}
