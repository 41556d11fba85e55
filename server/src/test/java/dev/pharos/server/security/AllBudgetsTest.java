package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.server.HttpPage;
import dev.pharos.server.RecordingStreamObserver;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.pharospb.AcknowledgeRequest;
import dev.pharos.wire.proto.pharospb.Call;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Hostile tenants fill all parts of a member's memory plan at once, with the requests that take the most memory for
 * their length. They fill the calls first, so that the keys then take away memory that is already in use. A
 * well-behaved tenant must keep its lock and its registration.
 */
@Timeout(300)
@Tag("long")
@Tag("campaign")
final class AllBudgetsTest {
    private static final List<String> HOSTILE = List.of("a", "b", "c", "d");
    private static final String FILLING = "x".repeat(1_400_000);

    private final ResourceStack resources = new ResourceStack();
    private final AtomicInteger completedWrites = new AtomicInteger();
    private TestServerProcess server;
    private int port;
    private UserClient root;

    @AfterEach
    void stop() throws Exception {
        resources.close();
    }

    /** The smallest heap leaves the least room for a mistake. The long form also fills the default heap. */
    static List<String> heaps() {
        return Campaigns.isRunning() ? List.of("100m", "384m") : List.of("100m");
    }

    @ParameterizedTest
    @MethodSource("heaps")
    void a_modest_tenant_keeps_its_lock_and_its_registration(String heap, @TempDir Path folder) throws Exception {
        server = resources.push(TestServerProcess.start(ServerSettings.in(folder)
                .withJvm("-Xmx" + heap, "-Xms" + heap, "-XX:+ExitOnOutOfMemoryError")
                .withFlags("--bcrypt-cost=4", "--unsafe-no-fsync", "--auth-token-ttl=3600")));
        port = server.setting().ports().client();
        root = UserClient.anonymous(connect()).enableAuth();
        for (String name : List.of("a", "b", "c", "d", "modest")) {
            root.addUser(name, "permType: READWRITE key: '%s/' range_end: '%1$s0'".formatted(name));
        }
        UserClient modest = UserClient.anonymous(connect()).logIn("modest");
        modest.call("LeaseGrant", "ID: 9 TTL: 600");
        modest.call("Put", "key: 'modest/instances/1' lease: 9");
        modest.call("Lock", "name: 'modest/lock' lease: 9");
        RecordingStreamObserver<Message> renewals = new RecordingStreamObserver<>();
        StreamObserver<Message> keepAlive = modest.open("LeaseKeepAlive", renewals);
        RecordingStreamObserver<Message> events = modest.stream("Watch", "create_request {key: 'modest/instances/1'}");
        List<UserClient> tenants = HOSTILE.stream()
                .map(name -> UserClient.anonymous(connect()).logIn(name))
                .toList();
        Future<?> writes = keepWriting(modest);

        for (Attack attack : List.<Attack>of(
                this::prepare,
                this::holdCalls,
                this::holdPages,
                this::holdConnections,
                this::follow,
                this::fillKeys,
                this::holdCalls)) {
            for (int i = 0; i < tenants.size(); i++) {
                attack.run(HOSTILE.get(i), tenants.get(i));
                assertThat(server.isAlive()).as(server::describe).isTrue();
                keepAlive.onNext(UserClient.request("LeaseKeepAlive", "ID: 9"));
                assertThat(((LeaseKeepAliveResponse) renewals.next()).getTTL()).isPositive();
                assertThat(modest.outcome("Put", "key: 'modest/instances/1' lease: 9"))
                        .isEqualTo("OK");
                assertThat(((WatchResponse) events.next()).getEventsCount()).isOne();
            }
            // The member may close a new connection before it knows its user, and clients then try again.
            Await.until(
                    "a new connection renews the lease",
                    () -> new UserClient(connect().channel(), modest.token())
                            .outcome("LeaseKeepAlive", "ID: 9")
                            .equals("OK"));
        }

        int written = completedWrites.get();
        Await.until("the writer is not stuck", () -> writes.isDone() || completedWrites.get() > written);
        if (!writes.cancel(false)) {
            writes.get();
        }
        assertThat(((RangeResponse) modest.call("Range", "key: 'modest/' range_end: 'modest0'")).getCount())
                .isEqualTo(3);
        assertThat(modest.outcome("Lock", "name: 'modest/other' lease: 9")).isEqualTo("OK");
        assertThat(share("keys")).isGreaterThan(0.5);
        Await.until("the plan holds", () -> share("total") <= 1);
    }

    /** Writes until a call fails. The pool is overdrawn only briefly, in the middle of an attack. */
    private Future<?> keepWriting(UserClient modest) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        resources.<AutoCloseable>push(timer::shutdownNow);
        Runnable write = () -> {
            modest.call("Put", "key: 'modest/status'");
            completedWrites.incrementAndGet();
        };
        return timer.scheduleWithFixedDelay(write, 0, 3, TimeUnit.MILLISECONDS);
    }

    private interface Attack {
        void run(String name, UserClient tenant) throws Exception;
    }

    private Connection connect() {
        return resources.push(Connection.to("127.0.0.1:" + port));
    }

    private void prepare(String name, UserClient tenant) {
        tenant.call("Put", "key: '" + name + "/" + FILLING + "/holder'");
        tenant.call("Put", "key: '" + name + "/own'");
        tenant.call("Put", "key: '" + name + "/small' value: '" + "v".repeat(30_000) + "'");
        tenant.call("Put", "key: '" + name + "/large' value: '" + FILLING + "'");
        String nested = "[" + ("[".repeat(100) + "]".repeat(100) + ",").repeat(7000) + "1]";
        for (int version = 1; version <= 2; version++) {
            tenant.call(
                    "Put",
                    "key: '%s/config.history/application/versions/%d' value: '%s'".formatted(name, version, nested));
        }
    }

    /** Waiting calls, watches, and responses of all kinds that are never read. */
    private void holdCalls(String name, UserClient tenant) throws IOException {
        long revision = ((RangeResponse) root.call("Range", "key: '" + name + "/own'"))
                .getKvs(0)
                .getCreateRevision();
        String turn = "name: '%s/%s' key: '%1$s/own' create_revision: %d".formatted(name, FILLING, revision);
        Call[] ranges = IntStream.rangeClosed(1, 127)
                .mapToObj(id -> UserClient.carried(id, "Range", "key: '" + name + "/small'"))
                .toArray(Call[]::new);
        CallFlood flood = resources.push(new CallFlood(port, "127.0.0.1", tenant.token()));
        for (int connection = 0; connection < 2; connection++) {
            flood(flood, Rpc.AWAIT_TURN, turn, 8);
            flood(flood, Rpc.TXN, "success {request_range {key: '" + name + "/large'}}", 20);
            flood(flood, Rpc.MULTIPLEX, UserClient.batch(ranges), 2);
            flood(flood, Rpc.WATCH, "create_request {key: '" + name + "/own'}", 2500);
        }
    }

    private static void flood(CallFlood flood, Rpc rpc, String request, int calls) throws IOException {
        flood.open(rpc.fullName(), UserClient.request(rpc.fullName().replaceFirst(".*/", ""), request), calls, 1);
    }

    /** Pages that decode much, and requests that are never completed. */
    private void holdPages(String name, UserClient tenant) throws Exception {
        String head = " HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + tenant.token() + "\r\n";
        for (String accept : List.of("text/event-stream", "application/json")) {
            Socket page =
                    send("GET /ui/api/config?prefix=" + name + "/config/" + head + "Accept: " + accept + "\r\n\r\n");
            assertThat(page.getInputStream().read()).isNotNegative();
        }
        for (int i = 0; i < 12; i++) {
            send("POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1500000\r\n\r\n{\"key\":\"" + FILLING);
        }
        Await.until(() -> share("incomplete-requests") > 0);
    }

    /** Idle connections without a user. Linux has many loopback addresses. */
    private void holdConnections(String name, UserClient tenant) throws IOException {
        for (int i = 0; i < 600; i++) {
            byte[] address = {127, (byte) name.charAt(0), (byte) (i / 200), (byte) (1 + i % 200)};
            InetAddress from = OS.LINUX.isCurrentOs() ? InetAddress.getByAddress(address) : null;
            resources.push(new Socket(InetAddress.getLoopbackAddress(), port, from, 0));
        }
    }

    /** Followers outlast their streams. */
    private void follow(String name, UserClient tenant) {
        StreamObserver<Message> stream = tenant.open("Acknowledge", new RecordingStreamObserver<>());
        for (int request = 0; request < 100; request++) {
            AcknowledgeRequest.Builder positions =
                    AcknowledgeRequest.newBuilder().setLease(9);
            for (int i = 0; i < 50; i++) {
                positions
                        .addPositionsBuilder()
                        .setPrefix(ByteString.copyFromUtf8(name + "/" + request + "/" + i + "x".repeat(240)));
            }
            stream.onNext(positions.build());
        }
    }

    private Socket send(String text) throws IOException {
        Socket socket = resources.push(new Socket(InetAddress.getLoopbackAddress(), port));
        try {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        } catch (SocketException evicted) {
            // The member has closed the connection, which is what it should do.
        }
        return socket;
    }

    /** Root writes the keys, because a tenant whose share is full cannot, except through another member. */
    private void fillKeys(String name, UserClient tenant) throws Exception {
        Random random = new Random(name.hashCode());
        double goal = 0.2 * (HOSTILE.indexOf(name) + 1);
        while (share("keys") < goal) {
            for (int request = 0; request < 20; request++) {
                StringBuilder txn = new StringBuilder();
                for (int put = 0; put < 128; put++) {
                    byte[] suffix = new byte[120];
                    random.nextBytes(suffix);
                    txn.append("success {request_put {key: '" + name + "/"
                            + HexFormat.of().formatHex(suffix) + "'}}");
                }
                Await.until(() -> root.outcome("Txn", txn.toString()).equals("OK"));
            }
        }
    }

    /** Returns how much of its limit a part of the plan uses, according to the member's metrics. */
    private double share(String part) throws IOException, InterruptedException {
        String metrics = HttpPage.get("http://127.0.0.1:" + port + "/metrics").body();
        ToDoubleFunction<String> value = name -> metrics.lines()
                .filter(line -> line.startsWith(name + "{part=\"" + part + "\"}"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findAny()
                .orElseThrow();
        return value.applyAsDouble("pharos_memory_bytes") / value.applyAsDouble("pharos_memory_limit_bytes");
    }
}
