package dev.pharos.server.api.http;

import dev.pharos.server.listen.fakes.FakeServer;
import dev.pharos.server.network.EventLoops;
import dev.pharos.server.network.ListenAddress;
import dev.pharos.server.network.ListenOptions;
import dev.pharos.server.network.ListenerGroup;
import dev.pharos.server.network.ListenerProtocols;
import dev.pharos.server.network.RawConnection;
import dev.pharos.server.network.http.HttpConnection;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.limits.ReceiveBudget;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/** An HTTP server on a local port, for tests of handlers. */
public final class TestHttpServer {
    private final EventLoops loops = EventLoops.start(2, "http-test");
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ListenerGroup listener;

    public TestHttpServer(RequestHandler handler) {
        this(handler, new ReceiveBudget(64 << 20));
    }

    private TestHttpServer(RequestHandler handler, ReceiveBudget budget) {
        this(ListenerProtocols.httpOnly(pipeline -> HttpConnection.install(pipeline, handler, budget)));
    }

    public TestHttpServer(ListenerProtocols protocols) {
        listener = ListenerGroup.start(
                ListenOptions.of(List.of(ListenAddress.tcp("127.0.0.1", 0)), FakeServer.MAX_MESSAGE_BYTES),
                protocols,
                loops);
    }

    public int port() {
        return listener.port();
    }

    public RawConnection connect() throws IOException {
        return new RawConnection(port());
    }

    public HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path));
    }

    public HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(request(path));
    }

    public HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    public HttpClient client() {
        return client;
    }

    public void stop(Duration drain) throws InterruptedException {
        listener.stop(drain);
    }

    public void close() throws InterruptedException {
        listener.stop(Duration.ZERO);
        loops.close();
    }
}
