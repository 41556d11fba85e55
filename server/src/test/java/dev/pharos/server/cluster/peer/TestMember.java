package dev.pharos.server.cluster.peer;

import dev.pharos.server.cluster.peer.PeerNetwork.SnapshotTransferPorts;
import dev.pharos.server.cluster.peer.connection.LocalMember;
import dev.pharos.server.cluster.peer.connection.PeerConnectionOptions;
import dev.pharos.server.cluster.peer.connection.PeerDialer;
import dev.pharos.server.network.EventLoops;
import dev.pharos.server.network.ListenAddress;
import dev.pharos.server.network.ListenOptions;
import dev.pharos.server.network.ListenerGroup;
import dev.pharos.server.network.ListenerProtocols;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpConnection;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.limits.ReceiveLimits;
import dev.pharos.server.network.tls.TestTls;
import io.netty.buffer.ByteBufAllocator;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** The peer network of one member, with a listener on this machine but without a Raft node. */
final class TestMember implements AutoCloseable {
    static final long CLUSTER = 0xc1;

    private static final PeerConnectionOptions OPTIONS =
            options(Duration.ofSeconds(5), Duration.ofSeconds(5), Duration.ofMillis(50));

    final long id;
    final RecordingInbox inbox = new RecordingInbox();
    final RecordingPeerListener events = new RecordingPeerListener();
    final InMemorySnapshots snapshots = new InMemorySnapshots();
    final PeerNetwork network;

    /** The allocator of the connections that the member accepts from now on. */
    volatile ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;

    private final EventLoops loops = EventLoops.start(2, "peer-test");
    private final AtomicReference<RequestHandler> requestHandler = new AtomicReference<>(exchange -> {
        exchange.respond(CompleteHttpResponse.notFound());
        return ExchangeListener.IGNORING;
    });
    private final ListenerGroup listener;

    private TestMember(long id, long cluster, int port, PeerConnectionOptions options) {
        this.id = id;
        this.listener = ListenerGroup.start(
                ListenOptions.of(List.of(ListenAddress.tcp("127.0.0.1", port)), 1 << 20),
                ListenerProtocols.httpOnly(pipeline -> {
                    pipeline.channel().config().setAllocator(allocator);
                    HttpConnection.install(
                            pipeline,
                            exchange -> requestHandler.get().handle(exchange),
                            options.limits().budget());
                }),
                loops);
        LocalMember self = new LocalMember(id, cluster, List.of(url()), "3.6.6", "3.0.0", "");
        this.network = PeerNetwork.start(
                self,
                options,
                new PeerDialer(loops, options.dialTimeout(), TestTls.withoutFiles()),
                new SnapshotTransferPorts(snapshots::open, snapshots::begin),
                events);
        requestHandler.set(network.requestHandler());
    }

    static TestMember start(long id) {
        return start(id, OPTIONS);
    }

    static TestMember start(long id, PeerConnectionOptions options) {
        TestMember member = new TestMember(id, CLUSTER, 0, options);
        member.network.attach(member.inbox);
        return member;
    }

    /** Starts a member at the port of a closed one. */
    static TestMember startAgain(TestMember closed) {
        TestMember member = new TestMember(closed.id, CLUSTER, closed.port(), OPTIONS);
        member.network.attach(member.inbox);
        return member;
    }

    /** Starts a member of another cluster at a known URL. */
    static TestMember startAt(String url, long id, long cluster) {
        TestMember member = new TestMember(id, cluster, URI.create(url).getPort(), OPTIONS);
        member.network.attach(member.inbox);
        return member;
    }

    static TestMember withoutInbox(long id) {
        return new TestMember(id, CLUSTER, 0, OPTIONS);
    }

    static void introduce(TestMember... members) {
        for (TestMember member : members) {
            member.setMembers(members);
        }
    }

    /** Makes the members known to each other and waits until all streams are open. */
    static void connect(TestMember... members) {
        introduce(members);
        for (TestMember member : members) {
            for (TestMember other : members) {
                if (member != other) {
                    member.events.await("opened " + other.id + " APPEND");
                    member.events.await("opened " + other.id + " MESSAGE");
                }
            }
        }
    }

    void setMembers(TestMember... members) {
        Map<Long, List<String>> addresses =
                Arrays.stream(members).collect(Collectors.toMap(member -> member.id, member -> List.of(member.url())));
        network.setMembers(addresses, Set.of());
    }

    void setMembers(long member, String... urls) {
        network.setMembers(Map.of(member, List.of(urls)), Set.of());
    }

    int port() {
        return listener.port();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    @Override
    public void close() {
        network.close();
        try {
            listener.stop(Duration.ZERO);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
        loops.close();
    }

    static PeerConnectionOptions options(Duration readTimeout, Duration writeTimeout, Duration probeInterval) {
        return new PeerConnectionOptions(
                readTimeout, writeTimeout, Duration.ofSeconds(2), probeInterval, ReceiveLimits.of(32 << 20, 128 << 20));
    }
}
