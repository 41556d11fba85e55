package dev.pharos.testservers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test itself plays the server and accepts one connection at a time. */
@Timeout(60)
final class FaultInjectingProxyTest {
    private static final int END = -1;

    private ServerSocket server;
    private FaultInjectingProxy proxy;

    @BeforeEach
    void open() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        proxy = FaultInjectingProxy.forServer("127.0.0.1:" + server.getLocalPort());
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        server.close();
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port());
    }

    private int port() {
        return Integer.parseInt(proxy.endpoint().substring(proxy.endpoint().lastIndexOf(':') + 1));
    }

    private static void send(int sign, Socket from) throws IOException {
        OutputStream out = from.getOutputStream();
        out.write(sign);
        out.flush();
    }

    private static int receive(Socket to) throws IOException {
        InputStream in = to.getInputStream();
        try {
            return in.read();
        } catch (SocketException reset) {
            return END;
        }
    }

    @Test
    void data_is_forwarded_until_the_connection_is_cut() throws IOException {
        try (Socket client = connect();
                Socket served = server.accept()) {
            send('q', client);
            assertThat(receive(served)).isEqualTo('q');
            send('a', served);
            assertThat(receive(client)).isEqualTo('a');
            proxy.breakConnections();
            assertThat(receive(client)).isEqualTo(END);
            assertThat(receive(served)).isEqualTo(END);
        }
    }

    @Test
    void no_connection_succeeds_while_the_proxy_is_blocked() throws IOException {
        proxy.block();
        try (Socket client = connect()) {
            assertThat(receive(client)).isEqualTo(END);
        }
        server.accept().close();
        proxy.heal();
        try (Socket client = connect();
                Socket served = server.accept()) {
            send('q', client);
            assertThat(receive(served)).isEqualTo('q');
        }
    }

    @Test
    void responses_are_dropped_after_a_marked_request_and_mending_breaks_the_connection() throws IOException {
        proxy.dropResponsesAfter("m");
        try (Socket client = connect();
                Socket served = server.accept()) {
            send('q', client);
            assertThat(receive(served)).isEqualTo('q');
            send('a', served);
            assertThat(receive(client)).isEqualTo('a');
            send('m', client);
            assertThat(receive(served)).isEqualTo('m');
            send('b', served);
            proxy.heal();
            assertThat(receive(client)).isEqualTo(END);
        }
    }

    @Test
    void after_mending_new_connections_old_ones_still_drop_packets() throws IOException {
        try (Socket old = connect();
                Socket servedBefore = server.accept()) {
            send('q', old);
            assertThat(receive(servedBefore)).isEqualTo('q');
            proxy.dropRequests();
            proxy.healNewConnections();
            send('l', old);
            try (Socket next = connect();
                    Socket served = server.accept()) {
                send('n', next);
                assertThat(receive(served)).isEqualTo('n');
            }
            proxy.heal();
            assertThat(receive(servedBefore)).isEqualTo(END);
        }
    }

    @Test
    void delayed_packets_arrive() throws IOException {
        List<Duration> delays = new CopyOnWriteArrayList<>();
        proxy.delay(() -> {
            delays.add(Duration.ofMillis(1));
            return delays.get(0);
        });
        try (Socket client = connect();
                Socket served = server.accept()) {
            send('q', client);
            assertThat(receive(served)).isEqualTo('q');
            assertThat(delays).hasSize(1);
        }
    }
}
