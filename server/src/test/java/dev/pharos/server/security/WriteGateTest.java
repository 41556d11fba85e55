package dev.pharos.server.security;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import dev.pharos.formats.internal.QueuePrefixes;
import dev.pharos.server.RecordingStreamObserver;
import dev.pharos.server.api.v2.V2Client;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseStatus;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rules for writes with every method of the {@link Rpc} table, over gRPC, in a multiplexed stream,  through
 * the JSON gateway, and with the routes of the v2 API. A new method is covered as soon as it has its row.
 */
@Timeout(120)
final class WriteGateTest {
    /**
     * A request that writes, for each method that an ordinary user may write with. {@code P/} is the prefix, {@code
     * P/k} a key that was created at revision {@code REV}, and {@code P/q} a queue with an item. Lease 1 has no keys.
     */
    private static final Map<Rpc, String> WRITES = Map.ofEntries(
            entry(Rpc.PUT, "key: 'P/new'"),
            entry(Rpc.DELETE_RANGE, "key: 'P/k'"),
            entry(Rpc.TXN, "success {request_txn {success {request_put {key: 'P/new'}}}}"),
            entry(Rpc.LEASE_GRANT, "TTL: 600"),
            entry(Rpc.LEASE_REVOKE, "ID: 1"),
            entry(Rpc.LOCK, "name: 'P/lock' lease: 1"),
            entry(Rpc.UNLOCK, "key: 'P/k'"),
            entry(Rpc.CAMPAIGN, "name: 'P/vote' lease: 1"),
            entry(Rpc.PROCLAIM, "leader {name: 'P' key: 'P/k' rev: REV} value: 'forged'"),
            entry(Rpc.RESIGN, "leader {name: 'P' key: 'P/k' rev: REV}"),
            entry(Rpc.RELEASE, "keys: 'P/k' create_revision: REV"),
            entry(Rpc.ADD, "key: 'P/n' addend: 1 receipt_key: 'P/r' fence_key: 'P/f' turn_prefix: 'P/t/'"),
            entry(Rpc.CLAIM, "name: 'P/q' lease: 1 count: 1"),
            entry(Rpc.ACKNOWLEDGE, "lease: 1 positions {prefix: 'P/followers/' revision: 1}"));

    /** Requests for the streams that do not respond to an empty one. */
    private static final Map<Rpc, String> READS =
            Map.of(Rpc.WATCH, "create_request {key: 'P/k'}", Rpc.OBSERVE, "name: 'P'");

    private static final String COPY = "sites/a/data";

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static Connection connection;
    private static UserClient root;
    private static int users;

    private String name;
    private UserClient user;
    private long keyRevision;

    /** One way in which a request reaches the member. Returns the error, or the response. */
    private interface Entrance {
        String send(UserClient client, String request) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        Path key = Files.writeString(folder.resolve("jwt.key"), "0123456789abcdef".repeat(4));
        cluster = LocalCluster.start(
                folder.resolve("data"),
                "--bcrypt-cost=4",
                "--unsafe-no-fsync",
                "--audit-log=" + folder.resolve("audit.log"),
                "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key);
        connection = Connection.to(cluster.endpoint());
        root = UserClient.anonymous(connection).enableAuth();
    }

    @AfterAll
    static void stop() {
        connection.close();
        cluster.close();
    }

    /** Creates a new user and the keys below a prefix, and removes what earlier requests have left. */
    private void prepare(String prefix) {
        name = "u" + ++users;
        root.addUser(
                name,
                "permType: READWRITE key: '/' range_end: 'p'",
                "permType: READWRITE key: 'sites/' range_end: 'sites0'");
        root = root.logIn("root");
        user = root.logIn(name);
        for (LeaseStatus lease : ((LeaseLeasesResponse) root.call("LeaseLeases", "")).getLeasesList()) {
            root.outcome("LeaseRevoke", "ID: " + lease.getID());
        }
        root.call("DeleteRange", "key: 'sites.links/a/report'");
        root.call("DeleteRange", "key: '%s/' range_end: '%1$s0'".formatted(prefix));
        root.call("LeaseGrant", "ID: 1 TTL: 600");
        root.call("Put", "key: '" + prefix + "/q" + QueuePrefixes.ITEMS + "1'");
        keyRevision = ((PutResponse) root.call("Put", "key: '" + prefix + "/k'"))
                .getHeader()
                .getRevision();
        root.call("Put", "key: 'sites.links/a/report'");
    }

    static Stream<Arguments> allMethods() {
        return Stream.of(Rpc.values())
                .filter(rpc -> !rpc.fullName().startsWith("grpc."))
                .flatMap(rpc -> entrancesOf(rpc).entrySet().stream()
                        .map(each -> Arguments.of(rpc, Named.of(each.getKey(), each.getValue()))));
    }

    static Stream<Arguments> writesOfUsers() {
        return allMethods()
                .filter(arguments -> WRITES.containsKey((Rpc) arguments.get()[0]));
    }

    private static Map<String, Entrance> entrancesOf(Rpc rpc) {
        String method = rpc.fullName().replaceFirst(".*/", "");
        Map<String, Entrance> entrances = new TreeMap<>();
        entrances.put(
                "gRPC", (client, text) -> rpc == Rpc.ACKNOWLEDGE ? follow(client, text) : client.outcome(method, text));
        if (rpc.has(Rpc.Trait.MULTIPLEXED)) {
            entrances.put("multiplexed", (client, text) -> client.carriedOutcome(method, text));
        }
        for (String path : PermissionMatrixTest.pathsOf(method)) {
            entrances.put(
                    path,
                    (client, text) -> PermissionMatrixTest.post(
                            URI.create(cluster.clientUrl() + path), client, UserClient.request(method, text)));
        }
        return entrances;
    }

    /** The member writes after it has responded, so this waits for the key, or for the end of the stream. */
    private static String follow(UserClient client, String text) throws Exception {
        long before = revision();
        RecordingStreamObserver<Message> responses = new RecordingStreamObserver<>();
        StreamObserver<Message> stream = client.open("Acknowledge", responses);
        stream.onNext(UserClient.request("Acknowledge", text));
        Await.until(() -> responses.isDone() || revision() > before);
        stream.onCompleted();
        String outcome = responses.end();
        Await.until(() -> ((LeaseLeasesResponse) root.call("LeaseLeases", "")).getLeasesCount() == 1);
        return outcome;
    }

    private String requestOf(Rpc rpc, String prefix) {
        return WRITES.getOrDefault(rpc, READS.getOrDefault(rpc, ""))
                .replace("'P", "'" + prefix)
                .replace("REV", Long.toString(keyRevision));
    }

    private static long revision() {
        return ((RangeResponse) root.call("Range", "key: 'none'")).getHeader().getRevision();
    }

    private static long logIndex() {
        root.call("Range", "key: 'none'");
        return ((StatusResponse) root.call("Status", "")).getRaftIndex();
    }

    private void stopWrites() {
        root.call("Put", "key: 'pharos.quotas/user/" + name + "' value: '{\"writes-per-second\":0}'");
        root.call("Put", "key: 'none'");
    }

    /** Returns the records of the user's successful writes through a call, once all earlier records are in the file. */
    private List<JsonObject> audited(String call) throws IOException {
        String marker = "marker-" + UUID.randomUUID();
        root.call("Range", "key: '" + marker + "'");
        Await.until(() -> auditLines().anyMatch(line -> line.contains(marker)));
        return auditLines()
                .filter(line ->
                        line.contains("\"user\":\"" + name + "\"") && line.contains(call) && line.endsWith("\"OK\"}"))
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
    }

    private static Stream<String> auditLines() {
        try {
            return Files.readAllLines(folder.resolve("audit.log")).stream();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Test
    void each_method_with_which_a_user_can_write_has_a_request_here() {
        assertThat(Stream.of(Rpc.values())
                        .filter(rpc -> rpc.effect() == Rpc.Effect.WRITE || rpc.effect() == Rpc.Effect.READ_OR_WRITE)
                        .filter(rpc -> rpc.requirement() != Rpc.Requirement.ROOT
                                && rpc.requirement() != Rpc.Requirement.ROOT_TO_WRITE))
                .containsExactlyInAnyOrderElementsOf(WRITES.keySet());
    }

    @ParameterizedTest
    @MethodSource("writesOfUsers")
    void each_write_is_in_the_audit_log_under_its_user(Rpc rpc, Entrance entrance) throws Exception {
        prepare("data");
        long before = logIndex();
        long revision = revision();

        entrance.send(user, requestOf(rpc, "data"));

        assertThat(logIndex()).isGreaterThan(before);
        // A write that the member makes for a stream is visible slightly before its record is written.
        Await.until(() -> rpc != Rpc.ACKNOWLEDGE
                || audited(rpc.fullName()).stream()
                                .filter(record -> record.has("revision"))
                                .count()
                        >= logIndex() - before);
        List<JsonObject> records = audited(rpc.fullName());
        // A stream also has a record of its own, which has no revision.
        assertThat(records).filteredOn(record -> record.has("revision")).hasSize((int) (logIndex() - before));
        if (revision() > revision) {
            assertThat(records)
                    .anySatisfy(record ->
                            assertThat(String.valueOf(record.get("keys"))).contains("data/"));
        }
    }

    /** The one exception is that it may give up a lease, and with it its locks. */
    @ParameterizedTest
    @MethodSource("allMethods")
    void a_user_with_a_zero_quota_adds_nothing_to_the_log(Rpc rpc, Entrance entrance) throws Exception {
        prepare("data");
        stopWrites();
        long before = logIndex();

        String outcome = entrance.send(user, requestOf(rpc, "data"));

        assertThat(logIndex()).as(outcome).isEqualTo(rpc == Rpc.LEASE_REVOKE ? before + 1 : before);
        if (WRITES.containsKey(rpc) && rpc != Rpc.LEASE_REVOKE) {
            assertThat(outcome).contains("quota exceeded");
        }
    }

    @ParameterizedTest
    @MethodSource("allMethods")
    void a_deleted_user_adds_nothing_to_the_log(Rpc rpc, Entrance entrance) throws Exception {
        prepare("data");
        root.call("UserDelete", "name: '" + name + "'");
        root = root.logIn("root");
        long before = logIndex();

        String outcome = entrance.send(user, requestOf(rpc, "data"));

        assertThat(logIndex()).as(outcome).isEqualTo(before);
    }

    @ParameterizedTest
    @MethodSource("writesOfUsers")
    void no_write_changes_a_read_only_copy(Rpc rpc, Entrance entrance) throws Exception {
        prepare(COPY);
        long before = revision();

        String outcome = entrance.send(user, requestOf(rpc, COPY));

        assertThat(revision()).isEqualTo(before);
        if (requestOf(rpc, COPY).contains(COPY)) {
            assertThat(outcome).contains("read-only copies");
        }
    }

    @Test
    void only_a_user_that_may_run_the_link_passes_for_it() {
        prepare(COPY);
        root.addUser(
                "reader",
                "permType: READ key: 'sites/' range_end: 'sites0'",
                "permType: WRITE key: 'sites/a/data/' range_end: 'sites/a/data0'");
        root = root.logIn("root");
        long elected = ((PutResponse) root.call("Put", "key: 'sites/a/.link/election/x'"))
                .getHeader()
                .getRevision();
        String guard = "compare {key: 'sites/a/.link/election/x' target: CREATE create_revision: %d} ";
        String put = " {request_put {key: 'sites/a/data/k'}}";
        String txn = guard.formatted(elected) + "success" + put;
        user = root.logIn(name);

        assertThat(root.logIn("reader").outcome("Txn", txn)).contains("read-only copies");
        assertThat(user.outcome("Txn", guard.formatted(0) + "success" + put)).contains("read-only copies");
        assertThat(user.outcome("Txn", guard.formatted(1) + "failure" + put)).contains("read-only copies");
        assertThat(user.outcome("Txn", txn)).isEqualTo("OK");
    }

    @Test
    void a_user_with_a_zero_quota_cannot_fill_the_log_with_long_conditions() {
        prepare("data");
        root.call("Put", "key: 'data/leased' lease: 1");
        stopWrites();
        String release = "compare {key: 'data/leased' target: VALUE value: '%s'}"
                + " success {request_delete_range {key: 'data/leased'}}";

        assertThat(user.outcome("Txn", release.formatted("x".repeat(100_000)))).contains("quota exceeded");
        assertThat(user.outcome("Txn", release.formatted(""))).isEqualTo("OK");
    }

    @Test
    void a_lock_that_was_not_granted_has_its_outcome_in_the_audit_log() throws Exception {
        prepare("data");
        root.call("LeaseGrant", "ID: 2 TTL: 600");
        root.call("Lock", "name: 'data/lock' lease: 2");
        long before = revision();
        RecordingStreamObserver<Message> waiting = new RecordingStreamObserver<>();
        StreamObserver<Message> call = user.open("Lock", waiting);
        call.onNext(UserClient.request("Lock", "name: 'data/lock' lease: 1"));
        call.onCompleted();
        Await.until(() -> revision() > before && !audited("Lock/Lock").isEmpty());

        call.onError(new CancellationException());

        Await.until(() -> auditLines().anyMatch(line -> line.contains(name + "\"") && line.contains("CANCELLED")));
    }

    @Test
    void a_jwt_ends_with_its_password_also_for_administration() {
        prepare("data");
        root.call("UserGrantRole", "user: '" + name + "' role: 'root'");
        UserClient administrator = root.logIn(name);
        root.call("UserChangePassword", "name: '" + name + "' password: 'another'");
        root = root.logIn("root");

        assertThat(administrator.outcome("UserChangePassword", UserClient.login(name)))
                .isEqualTo("invalid auth token");
        assertThat(administrator.outcome("LeaseGrant", "TTL: 600")).isEqualTo("invalid auth token");
    }

    @Test
    void administration_is_in_the_audit_log_under_its_user() throws IOException {
        prepare("data");
        root.call("UserGrantRole", "user: '" + name + "' role: 'root'");
        root = root.logIn("root");
        user = root.logIn(name);
        long member = ((MemberAddResponse) user.call("MemberAdd", "peerURLs: 'http://127.0.0.1:1' isLearner: true"))
                .getMember()
                .getID();
        user.call("MemberRemove", "ID: " + Long.toUnsignedString(member));
        user.call("Compact", "revision: " + keyRevision);
        user.call("Alarm", "action: DEACTIVATE alarm: NOSPACE");

        for (String call : List.of("MemberAdd", "MemberRemove", "Compact", "Alarm")) {
            assertThat(audited("/" + call)).as(call).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT /keys/k", "POST /keys/folder", "DELETE /keys/k"})
    void the_v2_api_passes_the_same_gate(String route) throws IOException {
        prepare("data");
        V2Client v2 = V2Client.at(cluster.clientUrl()).as(name, "secret-of-" + name);
        Supplier<V2Client.Reply> write = () -> v2.call(route.split(" ", -1)[0], route.split(" ", -1)[1], "value=1");
        V2Client.at(cluster.clientUrl())
                .as("root", "secret-of-root")
                .put("/keys/k", "value=0")
                .ok();

        write.get().ok();
        assertThat(audited("/v2/keys")).hasSize(1);

        stopWrites();
        long before = logIndex();
        assertThat(write.get().body()).contains("quota exceeded");
        assertThat(logIndex()).isEqualTo(before);

        root.call("UserDelete", "name: '" + name + "'");
        root = root.logIn("root");
        assertThat(write.get().status()).isEqualTo(401);
        assertThat(logIndex()).isEqualTo(before + 1);
    }

    @Test
    void a_limit_for_keys_cannot_be_avoided_through_the_v2_api() {
        prepare("data");
        root.call("Put", "key: 'pharos.quotas/user/" + name + "' value: '{\"keys\":100}'");
        root.call("Put", "key: 'none'");

        assertThat(V2Client.at(cluster.clientUrl())
                        .as(name, "secret-of-" + name)
                        .put("/keys/k", "value=1")
                        .body())
                .contains("use the v3 API");
    }
}
