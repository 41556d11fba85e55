package dev.pharos.server.api.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.testkit.await.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Calls a member over HTTP, with the same headers each time. */
record ConsoleClient(HttpClient http, String url, Map<String, String> headers) {
    static ConsoleClient at(String url) {
        return new ConsoleClient(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), url, Map.of());
    }

    ConsoleClient with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new ConsoleClient(http, url, all);
    }

    ConsoleClient as(String user) {
        return with("Authorization", "Basic " + base64(user + ":secret"));
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private HttpRequest request(String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .method(method, BodyPublishers.ofString(body))
                .timeout(Await.TIMEOUT);
        headers.forEach(request::header);
        return request.build();
    }

    HttpResponse<String> send(String method, String path, String body) {
        return http.sendAsync(request(method, path, body), BodyHandlers.ofString())
                .join();
    }

    HttpResponse<String> get(String path) {
        return send("GET", path, "");
    }

    private static JsonObject json(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    JsonObject page(String nameAndQuery) {
        return json(get("/ui/api/" + nameAndQuery));
    }

    /** Calls the gateway. The body may have single quotes. */
    JsonObject call(String method, String body, Object... values) {
        return json(send("POST", "/v3/" + method, body.replace('\'', '"').formatted(values)));
    }

    long put(String key, String value, long lease) {
        return call("kv/put", "{'key':'%s','value':'%s','lease':%d}", base64(key), base64(value), lease)
                .getAsJsonObject("header")
                .get("revision")
                .getAsLong();
    }

    long put(String key, String value) {
        return put(key, value, 0);
    }

    /** Opens the stream of a page; the result has the lines with data. */
    Stream<String> follow(String nameAndQuery) {
        HttpRequest request = with("Accept", "text/event-stream").request("GET", "/ui/api/" + nameAndQuery, "");
        HttpResponse<Stream<String>> response =
                http.sendAsync(request, BodyHandlers.ofLines()).join();
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body().filter(line -> line.startsWith("data: "));
    }

    /** Sends a request with any host, and returns the socket without reading from it. */
    Socket sendRaw(String path, String host, String accept) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4096);
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), URI.create(url).getPort()));
        socket.getOutputStream()
                .write("GET %s HTTP/1.1\r\nHost: %s\r\nAccept: %s\r\n\r\n"
                        .formatted(path, host, accept)
                        .getBytes(UTF_8));
        return socket;
    }

    static int statusOf(Socket socket) throws IOException {
        return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
    }
}
