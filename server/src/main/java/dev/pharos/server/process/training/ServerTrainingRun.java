package dev.pharos.server.process.training;

import dev.pharos.server.ServerMain;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The JVM's training run: starts a member in a temporary directory, makes calls as a client and exits. The exit code is
 * 0 if all calls succeeded; otherwise it is 1, and the JVM's recording must not be used.
 *
 * <p>Options of the JVM make it write its class archive or cache when it exits.
 */
public final class ServerTrainingRun {
    private static final long TIMEOUT_SECONDS = 180;

    private ServerTrainingRun() {}

    /**
     * Runs the training.
     *
     * @param arguments the temporary directory, which the caller deletes
     */
    public static void main(String[] arguments) throws IOException {
        // Other commands wait for the training run.
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> Runtime.getRuntime().halt(1));
        int clientPort = freePort();
        int peerPort = freePort();
        String clientUrl = "http://127.0.0.1:" + clientPort;
        String peerUrl = "http://127.0.0.1:" + peerPort;
        start(
                "--name=training",
                "--data-dir=" + Path.of(arguments[0]).resolve("data"),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=training=" + peerUrl);
        Runtime.getRuntime().exit(makeCalls(clientPort, clientUrl) ? 0 : 1);
    }

    private static void start(String... arguments) {
        Thread server = new Thread(() -> ServerMain.main(arguments), "training-server");
        server.setDaemon(true);
        server.start();
    }

    private static boolean makeCalls(int port, String url) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            new GrpcWorkload(channel).run();
            new HttpWorkload(url).run();
            return true;
        } catch (RuntimeException e) {
            // A server also works without the recording, so the reason is only logged.
            System.getLogger(ServerTrainingRun.class.getName())
                    .log(System.Logger.Level.WARNING, "the training run failed", e);
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return socket.getLocalPort();
        }
    }

    /**
     * Makes the HTTP requests that probes, browsers and clients of the v2 API use. Responses are read but not checked,
     * and failed requests are ignored.
     */
    private record HttpWorkload(String url) {
        private static final int TIMEOUT_MILLIS = 20_000;
        // {"key": "training"} with the key in Base64.
        private static final String RANGE = "{\"key\": \"dHJhaW5pbmc=\"}";

        void run() {
            for (String path : List.of("/health", "/version", "/metrics", "/readyz")) {
                request(path, "");
            }
            request("/v3/kv/range", RANGE);
            request("/v2/keys/training", "value=v&ttl=60");
            for (String path : List.of(
                    "/v2/members", "/v2/keys/training", "/v2/keys/training?wait=true&recursive=true&waitIndex=1")) {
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
                System.getLogger(HttpWorkload.class.getName())
                        .log(System.Logger.Level.DEBUG, "no response from {0}", path);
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
}
