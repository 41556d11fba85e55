package dev.pharos.testkit.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the proxies. This process is the member "one", and a socket in it is the member "two". */
class ProxyNetworkTest {
    private static final Route THERE = new Route("one", "two");
    private static final Route BACK = new Route("two", "one");
    private static final int A_MOMENT_MILLIS = 200;
    private static final int TIMEOUT_MILLIS = 30_000;

    private final ProxyNetwork network = new ProxyNetwork(new SplittableRandom(1));
    private ServerSocket two;
    private int address;

    @BeforeEach
    void open() throws IOException {
        two = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        two.setSoTimeout(TIMEOUT_MILLIS);
        int unused = network.open("one", 1, () -> ProcessHandle.current().pid());
        address = network.open("two", two.getLocalPort(), () -> 0);
    }

    @AfterEach
    void close() throws IOException {
        network.close();
        two.close();
    }

    private Socket call() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), address);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    @Test
    void in_fair_weather_bytes_go_both_ways_and_so_does_the_end() throws IOException {
        try (Socket one = call();
                Socket other = two.accept()) {
            one.getOutputStream().write(7);
            assertThat(other.getInputStream().read()).isEqualTo(7);
            other.getOutputStream().write(8);
            other.shutdownOutput();
            assertThat(one.getInputStream().readAllBytes()).containsExactly(8);
        }
    }

    @Test
    void a_hole_swallows_one_direction_until_it_is_over() throws IOException {
        try (Socket one = call();
                Socket other = two.accept()) {
            network.set(THERE, LinkCondition.HOLE);
            one.getOutputStream().write(7);
            other.getOutputStream().write(8);
            assertThat(one.getInputStream().read()).isEqualTo(8);
            other.setSoTimeout(A_MOMENT_MILLIS);
            assertThatThrownBy(() -> other.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
            network.clear();
            other.setSoTimeout(TIMEOUT_MILLIS);
            assertThat(other.getInputStream().read()).isEqualTo(7);
        }
    }

    @Test
    void slow_bytes_arrive() throws IOException {
        network.set(BACK, LinkCondition.slow(50));
        try (Socket one = call();
                Socket other = two.accept()) {
            other.getOutputStream().write(7);
            assertThat(one.getInputStream().read()).isEqualTo(7);
        }
    }

    @Test
    void a_cut_breaks_connections_and_refuses_others() throws IOException {
        try (Socket one = call();
                Socket other = two.accept()) {
            // A transferred byte shows that the connection exists on both sides.
            one.getOutputStream().write(7);
            assertThat(other.getInputStream().read()).isEqualTo(7);
            network.set(THERE, LinkCondition.CUT);
            network.reset(THERE::equals);
            assertThatThrownBy(() -> one.getInputStream().read()).isInstanceOf(IOException.class);
            try (Socket rejected = call()) {
                assertThatThrownBy(() -> rejected.getInputStream().read()).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void non_members_are_rejected() throws IOException {
        try (ProxyNetwork strange = new ProxyNetwork(new SplittableRandom(1))) {
            int gate = strange.open("two", two.getLocalPort(), () -> 0);
            try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), gate)) {
                stranger.setSoTimeout(TIMEOUT_MILLIS);
                assertThatThrownBy(() -> stranger.getInputStream().read()).isInstanceOf(IOException.class);
            }
        }
    }
}
