package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.proxy.ServerProxy;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Floods every method of the service descriptors, as a user and as a stranger: with the largest requests and with very
 * many, compressed and never read. They would take several times the heap. Meanwhile, another user must be served.
 * {@code -Dpharos.only=.*Put} chooses methods.
 */
@Timeout(300)
@Tag("long")
class TenantIsolationTest {
    private static final int CONNECTIONS = 3;
    private static final int LARGE_CALLS = 70;
    private static final int SMALL_CALLS = 9000;
    private static final int PROBE_CALLS = 3;
    private static final ByteString FILLING = ByteString.copyFromUtf8("x".repeat(1_400_000));
    private static final String VALUE = "v".repeat(100_000);

    /** Requests that get far. Other methods start from an empty one. Lease 1 holds the lock, and lease 2 waits. */
    private static final Map<String, String> REQUESTS = Map.of(
            "Range", "key: 'app/lock/1'",
            "RangeStream", "key: 'app/lock/1'",
            "Put", "key: 'app/k' prev_kv: true",
            "DeleteRange", "key: 'app/none'",
            "Txn", "success {request_txn {}} success {request_txn {}}",
            "Lock", "name: 'app/lock' lease: 2",
            "Campaign", "name: 'app/lock' lease: 2",
            "Leader", "name: 'app/lock'",
            "Observe", "name: 'app/lock'",
            "Watch", "create_request {key: 'app/lock/1'}");

    @TempDir
    private static Path folder;

    private static TestServerProcess server;
    private static ServerProxy proxy;
    private static Connection direct;
    private static Connection connection;
    private static UserClient root;
    private static UserClient greedy;
    private static long waiterRevision;

    /** The agent can't tell users apart, so there the greedy client has an address of its own. */
    private static String source;

    /** Also replaces a server that a flood has ended. */
    @BeforeEach
    void start() throws IOException {
        if (server != null && server.isAlive()) {
            return;
        }
        stop();
        Path own = Files.createTempDirectory(folder, "server");
        server = TestServerProcess.start(ServerSettings.in(own)
                .withJvm("-XX:+ExitOnOutOfMemoryError")
                .withFlags("--bcrypt-cost=4", "--unsafe-no-fsync", "--auth-token-ttl=3600"));
        String endpoint = "127.0.0.1:" + server.setting().ports().client();
        direct = Connection.to(endpoint);
        root = UserClient.anonymous(direct).enableAuth();
        root.addUser("greedy", "permType: READWRITE key: 'app/' range_end: 'app0'");
        root.addUser("modest", "permType: READWRITE key: 'own/' range_end: 'own0'");
        root.call("LeaseGrant", "ID: 1 TTL: 6000");
        root.call("LeaseGrant", "ID: 2 TTL: 6000");
        root.call("LeaseGrant", "ID: 3 TTL: 6000");
        changeWatchedKey();
        waiterRevision = ((PutResponse) root.call("Put", "key: 'app/waiter'"))
                .getHeader()
                .getRevision();
        proxy = ServerProxy.processInFrontOf(endpoint, own);
        source = proxy.endpoint().equals(endpoint) ? "127.0.0.1" : "127.0.0.2";
        connection = Connection.to(proxy.endpoint());
        greedy = UserClient.anonymous(connection).logIn("greedy");
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            connection.close();
            direct.close();
            proxy.close();
            server.close();
            server = null;
        }
    }

    private static void changeWatchedKey() {
        root.call("Put", "key: 'app/lock/1' lease: 1 value: '" + VALUE + "'");
    }

    private static Map<String, MethodDescriptor<?, ?>> methods() {
        Map<String, MethodDescriptor<?, ?>> methods = new TreeMap<>();
        Stream.of(
                        UserClient.METHODS.values(),
                        HealthGrpc.getServiceDescriptor().getMethods(),
                        ServerReflectionGrpc.getServiceDescriptor().getMethods())
                .forEach(some -> some.forEach(method -> methods.put(method.getFullMethodName(), method)));
        return methods;
    }

    /** The short form floods the methods that hold the most memory for a caller. */
    static Stream<String> methodNames() {
        String selected = System.getProperty("pharos.only", Campaigns.isRunning() ? ".*" : ".*/(Campaign|Multiplex)");
        return methods().keySet().stream().filter(name -> name.matches(selected));
    }

    @ParameterizedTest
    @Tag("campaign")
    @MethodSource("methodNames")
    void a_flood_of_one_method_harms_only_its_sender(String name) throws IOException {
        MethodDescriptor<?, ?> method = methods().get(name);
        String text = name.startsWith("grpc.") ? null : requestOf(method.getBareMethodName());
        Message request = text != null
                ? UserClient.request(method.getBareMethodName(), text)
                : (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();

        for (String token : List.of("", greedy.token())) {
            for (Message large : enlarged(request)) {
                flood(name, token, large, LARGE_CALLS, 1);
            }
            flood(name, token, request, SMALL_CALLS, 1);
            if (!method.getType().clientSendsOneMessage()) {
                flood(name, token, request, 20, 1000);
            }
        }

        // The share is free again, so nothing has leaked.
        Await.until(
                "the greedy user is served again",
                () -> greedy.outcome("Put", "key: 'app/k' value: '" + VALUE + "'")
                        .equals("OK"));
    }

    private static String requestOf(String method) {
        String turn = "name: 'app/lock' key: 'app/waiter' create_revision: " + waiterRevision;
        return switch (method) {
            case "AwaitTurn" -> turn;
            case "Release" -> "keys: 'app/none' create_revision: 2";
            case "Add" -> "key: 'app/n' addend: 1 receipt_key: 'app/r' fence_key: 'app/f' turn_prefix: 'app/t/'";
            case "Claim" -> "name: 'app/queue' lease: 2 count: 32 wait_millis: 100";
            case "Acknowledge" -> "lease: 2 positions {prefix: 'app/followers/'}";
            case "Attend" -> "lease: 2";
            case "IsWatched" -> "key: 'app/k'";
            case "Multiplex" ->
                UserClient.batch(
                        UserClient.carried(1, "AwaitTurn", turn),
                        UserClient.carried(2, "Txn", "success {request_range {key: 'app/lock/1'}}"),
                        UserClient.carried(3, "Range", "key: 'app/lock/1'"));
            default -> REQUESTS.get(method);
        };
    }

    /** Returns the request once for each field that can be long, also one level down, and with an unknown field. */
    private static List<Message> enlarged(Message request) {
        List<Message> requests = new ArrayList<>(withLongField(request));
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated()) {
                withLongField((Message) request.getField(field))
                        .forEach(inner -> requests.add(
                                request.toBuilder().setField(field, inner).build()));
            }
        }
        UnknownFieldSet.Field padding =
                UnknownFieldSet.Field.newBuilder().addLengthDelimited(FILLING).build();
        requests.add(request.toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(99, padding).build())
                .build());
        return requests;
    }

    private static List<Message> withLongField(Message request) {
        List<Message> requests = new ArrayList<>();
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (request.getField(field) instanceof ByteString bytes) {
                requests.add(request.toBuilder()
                        .setField(field, bytes.concat(FILLING))
                        .build());
            } else if (request.getField(field) instanceof String) {
                // One such letter makes Java use two bytes for each.
                requests.add(request.toBuilder()
                        .setField(field, "\u20ac" + FILLING.toStringUtf8())
                        .build());
            }
        }
        return requests;
    }

    private static void flood(String method, String token, Message request, int calls, int repeats) throws IOException {
        String what = "%s, %d bytes, %s"
                .formatted(method, request.getSerializedSize(), token.isEmpty() ? "anonymous" : "user");
        if (token.isEmpty()) {
            // The server may still be deleting the keys of the user's last flood.
            Await.until("the log stays as it is after " + what, () -> {
                long index = raftIndex();
                isRejectedAtOnce(method, token, request);
                return raftIndex() == index;
            });
        }
        // Such a call holds nothing.
        if (isRejectedAtOnce(method, token, request)) {
            return;
        }
        try (CallFlood flood = new CallFlood(proxy.port(), source, token)) {
            for (int i = 0; i < CONNECTIONS; i++) {
                flood.open(method, request, calls, repeats);
            }
            assertThat(server.isAlive())
                    .as(() -> what + ": " + server.describe())
                    .isTrue();
            changeWatchedKey();
            assertServed(what);
        }
    }

    private static boolean isRejectedAtOnce(String method, String token, Message request) {
        try (CallFlood probe = new CallFlood(server.setting().ports().client(), source, token)) {
            probe.open(method, request, PROBE_CALLS, 1);
            raftIndex();
            return probe.endedCalls() == PROBE_CALLS;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A linearizable read comes first, so that the calls from before have been decided. */
    private static long raftIndex() {
        root.call("Range", "key: 'none'");
        return ((StatusResponse) root.call("Status", "")).getRaftIndex();
    }

    private static void assertServed(String during) {
        UserClient modest = UserClient.anonymous(connection).logIn("modest");
        assertThat(List.of(
                        modest.outcome("Put", "key: 'own/k' prev_kv: true value: '" + VALUE + "'"),
                        modest.outcome("Range", "key: 'own/' range_end: 'own0' sort_target: MOD"),
                        modest.outcome("Watch", "create_request {key: 'own/' range_end: 'own0'}"),
                        modest.outcome("LeaseKeepAlive", "ID: 3"),
                        modest.outcome("Lock", "name: 'own/lock' lease: 3")))
                .as(() -> "another user during " + during + ": " + server.describe())
                .containsOnly("OK");
    }

    @Test
    void reads_that_are_larger_than_the_store_suggests_harm_only_their_sender() throws IOException {
        String large = "value: '" + FILLING.toStringUtf8() + "'";
        for (int i = 0; i < 10; i++) {
            root.call("Put", "key: 'app/few/z" + i + "' " + large);
        }
        for (int i = 0; i < 2000; i++) {
            root.call("Put", "key: 'app/few/" + i + "'");
        }
        String few = "key: 'app/few/' range_end: 'app/few0'";
        long revision =
                ((RangeResponse) root.call("Range", "key: 'none'")).getHeader().getRevision();
        String range = "etcdserverpb.KV/Range";
        flood(range, greedy.token(), UserClient.request("Range", few + " limit: 10 sort_order: DESCEND"), 20, 1);

        root.call("DeleteRange", few);
        flood(
                range,
                greedy.token(),
                UserClient.request("Range", few + " sort_order: DESCEND revision: " + revision),
                20,
                1);

        String putAndGet =
                "success {request_put {key: 'app/new' " + large + "}} success {request_range {key: 'app/new'}}";
        flood("etcdserverpb.KV/Txn", greedy.token(), UserClient.request("Txn", putAndGet), LARGE_CALLS, 1);
    }

    @Test
    void strangers_with_many_idle_calls_keep_nobody_from_logging_in() throws IOException {
        try (CallFlood flood = new CallFlood(proxy.port(), source, "")) {
            for (int i = 0; i < 400; i++) {
                flood.open("etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), i < 10 ? 2000 : 4, 1);
            }
            assertServed("idle calls");
        }
    }

    @Test
    void long_keys_end_before_they_raise_the_alarm() {
        String outcome = "OK";
        for (int i = 0; outcome.equals("OK"); i++) {
            outcome = greedy.outcome("Put", "key: 'app/long/" + i + "x".repeat(1_000_000) + "'");
        }

        assertThat(outcome).isEqualTo("mvcc: database space exceeded");
        assertServed("long keys");
        assertThat(greedy.outcome("Put", "key: 'app/short'")).isEqualTo("OK");
        assertThat(root.outcome("Put", "key: 'own/" + "x".repeat(1000) + "'")).isEqualTo("OK");
        stop();
    }
}
