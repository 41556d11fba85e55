package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.Ports;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A server process with TLS on all ports, users and an audit log. Only peers need a certificate. */
final class SecuredServer implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Path folder;
    private final TestPki pki;
    private final SSLContext tls;
    private final TestServerProcess process;

    SecuredServer(Path folder, String... jvm) {
        this.folder = folder;
        this.pki = new TestPki(folder);
        this.tls = pki.client(pki.issue("stranger", "127.0.0.1")).context();
        ServerSettings settings = ServerSettings.in(folder);
        String clients = "https://127.0.0.1:" + settings.ports().client();
        String peers = "https://127.0.0.1:" + settings.ports().peer();
        this.process = TestServerProcess.start(settings.withJvm(jvm)
                .withJvm("-XX:NativeMemoryTracking=summary", "-XX:+ExitOnOutOfMemoryError")
                .withFlags("--listen-client-urls=" + clients, "--advertise-client-urls=" + clients)
                .withFlags("--listen-peer-urls=" + peers, "--initial-advertise-peer-urls=" + peers)
                .withFlags("--initial-cluster=one=" + peers, "--peer-trusted-ca-file=" + pki.file("ca.pem"))
                .withFlags("--cert-file=" + pki.file("member.pem"), "--key-file=" + pki.file("member.key"))
                .withFlags("--peer-cert-file=" + pki.file("member.pem"), "--peer-key-file=" + pki.file("member.key"))
                .withFlags("--audit-log=" + auditLog(), "--log-outputs=stderr," + folder.resolve("server.log"))
                .withFlags("--bcrypt-cost=4", "--unsafe-no-fsync"));
    }

    TestServerProcess process() {
        return process;
    }

    Ports ports() {
        return process.setting().ports();
    }

    Path auditLog() {
        return folder.resolve("audit.log");
    }

    Connection connect() {
        return pki.connect("127.0.0.1:" + ports().client(), null);
    }

    HttpClient httpClient() {
        return HttpClient.newBuilder().sslContext(tls).build();
    }

    Socket openTcp(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** Completes a handshake that offers one application protocol. */
    SSLSocket openTls(int port, String protocol) throws IOException {
        SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(openTcp(port), "127.0.0.1", port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /** Returns the first record of a handshake. */
    byte[] clientHello(String version, List<String> protocols) throws SSLException {
        SSLEngine engine = tls.createSSLEngine();
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {version});
        parameters.setApplicationProtocols(protocols.toArray(String[]::new));
        engine.setSSLParameters(parameters);
        byte[] hello = new byte[engine.getSession().getPacketBufferSize()];
        int length = engine.wrap(ByteBuffer.allocate(0), ByteBuffer.wrap(hello)).bytesProduced();
        return Arrays.copyOf(hello, length);
    }

    /** Asserts that the process runs, and has logged no error and no stack trace. */
    void assertUnharmed() throws IOException {
        assertThat(process.isAlive()).as(process::describe).isTrue();
        try (Stream<String> log = Files.lines(folder.resolve("server.log"), ISO_8859_1)) {
            assertThat(Stream.concat(log, process.tail().stream())
                            .filter(line ->
                                    line.matches("(?s).*(\"level\":\"(error|dpanic|panic|fatal)\"|\\.java:\\d+\\)).*"))
                            .limit(5))
                    .isEmpty();
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
