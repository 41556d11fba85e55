package dev.pharos.server.process.training;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Makes the HTTP requests that probes, browsers and clients of the v2 API use. Responses are read but not checked, and
 * failed requests are ignored.
 */
final class HttpWorkload {
    private static final int TIMEOUT_MILLIS = 20_000;
    // {"key": "training"} with the key in Base64.
    private static final String RANGE = "{\"key\": \"dHJhaW5pbmc=\"}";

    private final String url;

    HttpWorkload(String url) {
        this.url = url;
    }

    void run() {
        for (String path : List.of("/health", "/version", "/metrics", "/readyz")) {
            request(path, "");
        }
        request("/v3/kv/range", RANGE);
        request("/v2/keys/training", "value=v&ttl=60");
        for (String path :
                List.of("/v2/members", "/v2/keys/training", "/v2/keys/training?wait=true&recursive=true&waitIndex=1")) {
            request(path, "");
        }
    }

    private void request(String path, String body) {
        try {
            HttpURLConnection connection = open(path);
            if (!body.isEmpty()) {
                connection.setDoOutput(true);
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(body.getBytes(StandardCharsets.UTF_8));
                }
            }
            read(connection);
        } catch (IOException e) {
            // The classes for this path are then loaded when they are needed.
            System.getLogger(HttpWorkload.class.getName()).log(System.Logger.Level.DEBUG, "no response from {0}", path);
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url + path).toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return connection;
    }

    private static void read(HttpURLConnection connection) throws IOException {
        boolean isError = connection.getResponseCode() >= 400;
        try (InputStream response = isError ? connection.getErrorStream() : connection.getInputStream()) {
            if (response != null) {
                response.readAllBytes();
            }
        }
    }
}
