package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.pharos.testkit.port.FreePort;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Calls Consul's or Eureka's API. Single quotes in a body stand for double ones. */
record ApiClient(int port, String base, List<String> headers) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    record Answer(int status, String body, long index, java.net.http.HttpHeaders headers) {
        JsonElement json() {
            assertThat(status).as(body).isEqualTo(200);
            return JsonParser.parseString(body);
        }

        /** Returns the values at a path such as {@code Service.ID}, through all lists. */
        List<String> at(String path) {
            Stream<JsonElement> values = Stream.of(json()).flatMap(Answer::items);
            for (String name : path.split("\\.", -1)) {
                values = values.flatMap(value ->
                                Stream.ofNullable(value.getAsJsonObject().get(name)))
                        .flatMap(Answer::items);
            }
            return values.map(value -> value.isJsonPrimitive() ? value.getAsString() : value.toString())
                    .toList();
        }

        private static Stream<JsonElement> items(JsonElement value) {
            return value.isJsonArray() ? value.getAsJsonArray().asList().stream() : Stream.of(value);
        }
    }

    static ApiClient consul() {
        return new ApiClient(FreePort.next(), "/v1/", List.of("Accept", "*/*"));
    }

    static ApiClient eureka() {
        return new ApiClient(FreePort.next(), "/eureka/", List.of("Accept", "application/json"));
    }

    static String eurekaInstance(String app, String id, String address, String more) {
        return ("{'instance':{'instanceId':'%s','app':'%s','hostName':'host-%1$s','ipAddr':'%s','vipAddress':'%2$s',"
                        + "'port':{'$':80,'@enabled':'true'},'dataCenterInfo':{'name':'MyOwn'}%s}}")
                .formatted(id, app, address, more);
    }

    String flag() {
        return "--" + (base.equals("/v1/") ? "consul" : "eureka") + "-addr=" + address();
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    ApiClient with(String header, String value) {
        return new ApiClient(port, base, List.of(header, value));
    }

    ApiClient as(String token) {
        String basic = "Basic " + Base64.getEncoder().encodeToString(token.getBytes(StandardCharsets.UTF_8));
        return base.equals("/v1/")
                ? with("X-Consul-Token", token)
                : new ApiClient(port, base, List.of("Authorization", basic, "Accept", "application/json"));
    }

    CompletableFuture<Answer> start(String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address() + base + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .headers(headers.toArray(String[]::new))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Answer(
                        response.statusCode(),
                        response.body(),
                        response.headers().firstValueAsLong("X-Consul-Index").orElse(0),
                        response.headers()));
    }

    Answer send(String method, String path, String body) {
        return start(method, path, body).join();
    }

    Answer get(String path) {
        return send("GET", path, "");
    }

    /** Sends a request that must succeed, and returns the body of its answer. */
    String must(String method, String path, String body) {
        Answer answer = send(method, path, body);
        assertThat(answer.status()).as(answer.body()).isBetween(200, 204);
        return answer.body();
    }

    String put(String path, String body) {
        return must("PUT", path, body);
    }

    /** Starts a blocking query for the next change. The path must have a query. */
    CompletableFuture<Answer> next(String path) {
        return start("GET", path + "&index=" + get(path).index(), "");
    }
}
