package dev.pharos.server.process.training;

import dev.pharos.server.ServerMain;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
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
        limitTime();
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

    /** Limits the duration, because the start of the real server waits for the training run. */
    private static void limitTime() {
        Thread limit = new Thread(
                () -> {
                    try {
                        TimeUnit.SECONDS.sleep(TIMEOUT_SECONDS);
                        Runtime.getRuntime().halt(1);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "training-limit");
        limit.setDaemon(true);
        limit.start();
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
}
