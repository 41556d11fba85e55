package dev.pharos.server.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.listen.fakes.FakeServer;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectionLimitTest {
    private static final String REQUEST = "GET /hello HTTP/1.1\r\nHost: x\r\n\r\n";

    private final AtomicInteger rejected = new AtomicInteger();
    private final ConnectionLimit limit =
            new ConnectionLimit(2, Integer.MAX_VALUE, ConnectionLimit.WhenFull.REJECT, rejected::incrementAndGet);

    private ListenerGroup listen(ListenerProtocols protocols, EventLoops loops) {
        return listen(protocols, loops, limit);
    }

    private static ListenerGroup listen(ListenerProtocols protocols, EventLoops loops, ConnectionLimit limit) {
        ListenOptions loopback = ListenOptions.of(List.of(ListenAddress.tcp("127.0.0.1", 0)), 1 << 20);
        return ListenerGroup.start(loopback, address -> protocols, loops, limit);
    }

    @Test
    void connections_beyond_the_limit_are_closed_until_another_one_ends() throws Exception {
        EventLoops loops = EventLoops.start(2, "limit-test");
        ListenerGroup both = listen(ListenerProtocols.both(new FakeServer().grpc(), EchoPathHandler::install), loops);
        ListenerGroup http = listen(ListenerProtocols.httpOnly(EchoPathHandler::install), loops);
        try (RawConnection first = new RawConnection(both.port());
                RawConnection second = new RawConnection(http.port())) {
            assertThat(first.send(REQUEST).readThrough("/hello")).endsWith("/hello");
            assertThat(second.send(REQUEST).readThrough("/hello")).endsWith("/hello");
            for (int port : new int[] {both.port(), http.port()}) {
                try (RawConnection third = new RawConnection(port)) {
                    assertThat(third.readToEnd()).isEmpty();
                }
            }
            assertThat(rejected).hasValue(2);
            assertThat(limit.openConnections()).isEqualTo(2);

            first.socket().close();
            while (limit.openConnections() == 2) {
                Thread.onSpinWait();
            }
            try (RawConnection next = new RawConnection(http.port())) {
                assertThat(next.send(REQUEST).readThrough("/hello")).endsWith("/hello");
            }
        } finally {
            both.stop(Duration.ZERO);
            http.stop(Duration.ZERO);
            loops.close();
        }
    }

    @Test
    void waiting_connections_are_accepted_in_one_iteration_of_a_busy_event_loop() throws Exception {
        EventLoops loops = EventLoops.start(1, "limit-test");
        CompletableFuture<Integer> inFirstIteration = new CompletableFuture<>();
        ConnectionLimit counting = new ConnectionLimit(0, 0, ConnectionLimit.WhenFull.REJECT, () -> {
            rejected.incrementAndGet();
            loops.runAfterIteration(() -> inFirstIteration.complete(rejected.get()));
        });
        ListenerGroup http = listen(ListenerProtocols.httpOnly(EchoPathHandler::install), loops, counting);
        try {
            Callable<Void> connect = () -> {
                for (int i = 0; i < 10; i++) {
                    new Socket(InetAddress.getLoopbackAddress(), http.port()).close();
                }
                return null;
            };
            loops.group().submit(connect).get();
            assertThat(inFirstIteration.get()).isGreaterThan(1);
        } finally {
            http.stop(Duration.ZERO);
            loops.close();
        }
    }

    @Test
    void one_address_leaves_some_connections_for_others() throws Exception {
        EventLoops loops = EventLoops.start(1, "limit-test");
        ConnectionLimit shared = new ConnectionLimit(64, Integer.MAX_VALUE, ConnectionLimit.WhenFull.REJECT, () -> {});
        ListenerGroup http = listen(ListenerProtocols.httpOnly(EchoPathHandler::install), loops, shared);
        List<Socket> greedy = new ArrayList<>();
        try {
            for (int i = 0; i < 70; i++) {
                greedy.add(new Socket(
                        InetAddress.getLoopbackAddress(), http.port(), InetAddress.getByName("127.0.0.2"), 0));
            }
            try (RawConnection modest = new RawConnection(http.port())) {
                assertThat(modest.send(REQUEST).readThrough("/hello")).endsWith("/hello");
            }
            assertThat(shared.openConnections()).isGreaterThan(56);
        } finally {
            for (Socket socket : greedy) {
                socket.close();
            }
            http.stop(Duration.ZERO);
            loops.close();
        }
    }
}
