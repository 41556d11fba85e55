package dev.pharos.server.api.v2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Base64;

/**
 * Calls the v2 API of Pharos or etcd. Paths are relative to {@code /v2}.
 *
 * @param authorization the value of the header; empty for none
 */
public record V2Client(HttpClient http, String url, String authorization) {

    private static final HttpClient PLAIN =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A complete response. */
    public record Reply(int status, HttpHeaders headers, String body) {

        public JsonObject json() {
            return JsonParser.parseString(body).getAsJsonObject();
        }

        /** Asserts that the request has succeeded. */
        public Reply ok() {
            assertThat(status).as(body).isBetween(200, 204);
            return this;
        }

        public JsonObject node() {
            return ok().json().getAsJsonObject("node");
        }

        public String value() {
            return node().get("value").getAsString();
        }

        public long index() {
            return headers.firstValueAsLong("X-Etcd-Index").orElseThrow();
        }

        public int errorCode() {
            return json().has("errorCode") ? json().get("errorCode").getAsInt() : 0;
        }
    }

    /** A watch that the server has accepted. */
    public record Events(BufferedReader lines) implements AutoCloseable {

        /** Returns null when the response has ended. */
        public JsonObject next() throws IOException {
            String line = lines.readLine();
            return line == null ? null : JsonParser.parseString(line).getAsJsonObject();
        }

        /** Returns the action and the key of the next event. */
        public String nextChange() throws IOException {
            JsonObject event = next();
            return event.get("action").getAsString() + " "
                    + event.getAsJsonObject("node").get("key").getAsString();
        }

        @Override
        public void close() throws IOException {
            lines.close();
        }
    }

    public static V2Client at(String url) {
        return new V2Client(PLAIN, url, "");
    }

    public V2Client as(String user, String password) {
        return new V2Client(
                http, url, "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8)));
    }

    public Reply get(String path) {
        return call("GET", path, "");
    }

    public Reply put(String path, String body) {
        return call("PUT", path, body);
    }

    public Reply delete(String path) {
        return call("DELETE", path, "");
    }

    /** A body that begins with a brace is sent as JSON, with its single quotes as double ones; any other as a form. */
    public Reply call(String method, String path, String body) {
        HttpResponse<String> response = send(method, path, body, BodyHandlers.ofString());
        return new Reply(response.statusCode(), response.headers(), response.body());
    }

    public Events watch(String path) {
        HttpResponse<InputStream> response = send("GET", path, "", BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        return new Events(new BufferedReader(new InputStreamReader(response.body(), UTF_8)));
    }

    private <T> HttpResponse<T> send(String method, String path, String body, BodyHandler<T> handler) {
        boolean isJson = body.startsWith("{");
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/v2" + path))
                .timeout(Duration.ofSeconds(20))
                .header("Content-Type", isJson ? "application/json" : "application/x-www-form-urlencoded")
                .method(method, BodyPublishers.ofString(isJson ? body.replace('\'', '"') : body));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        try {
            return http.send(request.build(), handler);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
    }
}
