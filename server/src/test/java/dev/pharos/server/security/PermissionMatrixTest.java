package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.pharos.server.api.gateway.GatewayRoutes;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls every method of the service descriptors as every kind of user, over gRPC and through the JSON gateway. */
@Timeout(120)
class PermissionMatrixTest {
    private static final String DENIED = "permission denied";
    private static final String NO_USER = "user name is empty";

    /**
     * A method, the users besides root that may call it, and the request. "-" has no token, "n" no rights, "r" may read
     * and "w" may write app/k, and "p" may do both with the prefix app/. Lease 1 has app/k, lease 2 a secret key.
     */
    static final String MATRIX = """
            Range                | r p      | key: 'app/k'
            Range                | p        | key: 'app/' range_end: 'app0'
            Range                |          | key: 'app/' range_end: 'app1'
            RangeStream          | r p      | key: 'app/k'
            Put                  | w p      | key: 'app/k' lease: 1
            Put                  | p        | key: 'app/k' lease: 1 prev_kv: true
            Put                  |          | key: 'app/k' lease: 2
            DeleteRange          | w p      | key: 'app/k'
            DeleteRange          | p        | key: 'app/k' prev_kv: true
            DeleteRange          |          | key: 'app/k' range_end: 'b'
            Txn                  | - n r w p|
            Txn                  | - n r w p| success {request_txn {}}
            Txn                  | r p      | success {request_txn {success {request_range {key: 'app/k'}}}}
            Txn                  | r p      | compare {key: 'app/k'}
            Txn                  | w p      | failure {request_put {key: 'app/k'}}
            Txn                  |          | success {request_range {key: 'secret'}}
            Compact              |          | revision: 1
            Watch                | r p      | create_request {key: 'app/k'}
            Watch                | p        | create_request {key: 'app/' range_end: 'app0'}
            LeaseGrant           | n r w p  | TTL: 600
            LeaseRevoke          | w p      | ID: 1
            LeaseKeepAlive       | w p      | ID: 1
            LeaseTimeToLive      | n r w p  | ID: 1
            LeaseTimeToLive      | r p      | ID: 1 keys: true
            LeaseLeases          |          |
            MemberList           | n r w p  |
            WatchMembers         | n r w p  |
            Identify             | - n r w p|
            Status               | n r w p  |
            Alarm                | n r w p  |
            Alarm                |          | action: DEACTIVATE alarm: NOSPACE
            AuthStatus           | - n r w p|
            Authenticate         | - n r w p| name: 'n' password: 'secret-of-n'
            UserGet              | r        | name: 'r'
            RoleGet              | w        | role: 'w'
            UserAdd              |          | name: 'n'
            Lock                 | p        | name: 'app/lock' lease: 3
            Unlock               | w p      | key: 'app/k'
            Campaign             | p        | name: 'app/vote' lease: 3
            Proclaim             | p        | leader {name: 'app' key: 'app/k' rev: 1}
            Resign               | p        | leader {name: 'app' key: 'app/k' rev: 1}
            Leader               | p        | name: 'app'
            Observe              | p        | name: 'app'
            AwaitTurn            | p        | name: 'app' key: 'app/k' create_revision: 2
            AwaitTurn            |          | name: 'app' key: 'secret' create_revision: 2
            Release              | p        | keys: 'app/k' create_revision: 1000000
            Release              |          | keys: 'app/k' keys: 'secret' create_revision: 2
            Add | p        | key: 'app/n' addend: 1 receipt_key: 'app/r' fence_key: 'app/f' turn_prefix: 'app/t'
            Add |          | key: 'other' addend: 1 receipt_key: 'app/r' fence_key: 'app/f' turn_prefix: 'app/t'
            Add |          | key: 'app/n' addend: 1 receipt_key: 'other' fence_key: 'app/f' turn_prefix: 'app/t'
            Add |          | key: 'app/n' addend: 1 receipt_key: 'app/r' fence_key: 'other' turn_prefix: 'app/t'
            Add |          | key: 'app/n' addend: 1 receipt_key: 'app/r' fence_key: 'app/f' turn_prefix: 'oth'
            Claim                | p        | name: 'app' lease: 3 count: 1
            Claim                |          | name: 'app' lease: 2 count: 1
            Acknowledge          | n r w p  |
            Acknowledge          | p        | positions {prefix: 'app/f/' left: true}
            Acknowledge          |          | positions {prefix: 'app/f/'} positions {prefix: 'app'}
            IsWatched            | r p      | key: 'app/k'
            Attend               | w p      | lease: 1
            Multiplex            | - n r w p| calls {id: 1 method: 'etcdserverpb.KV/Put' request: '\\n\\005app/k'}
            Render               | n r w p  | page: 'moment'
            ReadChanges          |          |
            MemberAdd            |          |
            MemberRemove         |          |
            MemberUpdate         |          |
            MemberPromote        |          |
            Defragment           |          |
            Hash                 |          |
            HashKV               |          |
            Snapshot             |          |
            MoveLeader           |          |
            Downgrade            |          |
            AuthEnable           |          |
            AuthDisable          |          |
            UserList             |          |
            UserDelete           |          |
            UserChangePassword   |          |
            UserGrantRole        |          |
            UserRevokeRole       |          |
            RoleAdd              |          |
            RoleList             |          |
            RoleDelete           |          |
            RoleGrantPermission  |          |
            RoleRevokePermission |          |
            """;

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static Connection connection;
    private static UserClient anonymous;

    @BeforeAll
    static void start() throws InterruptedException {
        cluster = LocalCluster.start(folder, "--bcrypt-cost=4", "--unsafe-no-fsync");
        connection = Connection.to(cluster.endpoint());
        anonymous = UserClient.anonymous(connection);
        anonymous.addUser("root");
        anonymous.addUser("n");
        anonymous.addUser("r", "permType: READ key: 'app/k'");
        anonymous.addUser("w", "permType: WRITE key: 'app/k'");
        anonymous.addUser("p", "permType: READWRITE key: 'app/' range_end: 'app0'");
        anonymous.call("LeaseGrant", "ID: 2 TTL: 6000");
        anonymous.call("LeaseGrant", "ID: 3 TTL: 6000");
        anonymous.call("Put", "key: 'secret' lease: 2");
    }

    @AfterAll
    static void stop() {
        connection.close();
        cluster.close();
    }

    /** Undoes what an allowed call may have done. */
    @BeforeEach
    void restore() {
        anonymous.outcome("AuthEnable", "");
        UserClient root = anonymous.logIn("root");
        root.outcome("LeaseGrant", "ID: 1 TTL: 6000");
        root.call("Put", "key: 'app/k' lease: 1");
    }

    static Set<String> methods() {
        return UserClient.METHODS.keySet();
    }

    @ParameterizedTest
    @MethodSource("methods")
    void each_method_admits_exactly_the_users_of_the_matrix(String method) throws Exception {
        List<String[]> rows = MATRIX.lines()
                .map(line -> line.split(" *\\| *", -1))
                .filter(row -> row[0].equals(method))
                .toList();
        assertThat(rows).as("rows of the matrix").isNotEmpty();
        for (String[] row : rows) {
            for (String user : List.of("-", "n", "r", "w", "p", "root")) {
                boolean isAllowed = user.equals("root") || row[1].contains(user);
                String expected = isAllowed ? "" : user.equals("-") ? NO_USER : DENIED;
                assertThat(rejectionIn(as(user).outcome(method, row[2])))
                        .as("%s: %s", user, row[2])
                        .isEqualTo(expected);
                if (Rpc.of(UserClient.METHODS.get(method)).has(Rpc.Trait.MULTIPLEXED)) {
                    assertThat(rejectionIn(as(user).carriedOutcome(method, row[2])))
                            .as("%s in the stream: %s", user, row[2])
                            .isEqualTo(expected);
                }
                for (String path : pathsOf(method)) {
                    assertThat(rejectionIn(post(path, as(user), UserClient.request(method, row[2]))))
                            .as("%s at %s: %s", user, path, row[2])
                            .isEqualTo(expected);
                }
            }
        }
    }

    private UserClient as(String user) {
        restore();
        return user.equals("-") ? anonymous : anonymous.logIn(user);
    }

    /** An allowed request may still fail, for example because it names a member that doesn't exist. */
    private static String rejectionIn(String outcome) {
        return Stream.of(DENIED, NO_USER, "invalid auth token", "auth store is old", "eadline")
                .filter(outcome::contains)
                .findFirst()
                .orElse("");
    }

    static List<String> pathsOf(String method) {
        return GatewayRoutes.paths().stream()
                .filter(path ->
                        method.equals(GatewayRoutes.method(path).orElseThrow().getBareMethodName()))
                .toList();
    }

    private static String post(String path, UserClient user, Message request) throws Exception {
        return post(URI.create(cluster.clientUrl() + path), user, request);
    }

    static String post(URI url, UserClient user, Message request) throws Exception {
        HttpRequest.Builder post = HttpRequest.newBuilder(url)
                .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request)));
        if (!user.token().isEmpty()) {
            post.header("Authorization", user.token());
        }
        try (Stream<String> lines =
                HTTP.send(post.build(), HttpResponse.BodyHandlers.ofLines()).body()) {
            return lines.findFirst().orElseThrow();
        }
    }

    @Test
    void a_rejection_names_the_missing_grant_and_only_own_roles() throws Exception {
        String request = "key: 'orders/' range_end: 'orders0'";
        String explanation = "user \"p\" may not read [orders/, orders0); its role \"p\" grants readwrite [app/, app0)";

        assertThat(as("p").explanation("Range", request)).isEqualTo(explanation);
        assertThat(post("/v3/kv/range", as("p"), UserClient.request("Range", request)))
                .startsWith("{\"code\":7,\"message\":\"etcdserver: permission denied\"")
                .contains(explanation.replace("\"", "\\\""));
        assertThat(as("p").explanation("Lock", "name: 'orders' lease: 3")).contains("may not read [orders/, orders0)");
        assertThat(as("p").explanation("Put", "key: '" + "\\001".repeat(100_000) + "'"))
                .contains("may not write");
    }

    @Test
    void the_id_of_the_next_lease_cannot_be_guessed() {
        long first = ((LeaseGrantResponse) as("n").call("LeaseGrant", "TTL: 5")).getID();
        long second = ((LeaseGrantResponse) as("p").call("LeaseGrant", "TTL: 5")).getID();

        assertThat(Math.abs(second - first)).isGreaterThan(1L << 20);
    }

    @Test
    void cve_2026_33413_cluster_and_lease_calls_need_a_valid_token() {
        UserClient forger = new UserClient(connection.channel(), "aaaaaaaaaaaaaaaa.99999999");
        for (String method : List.of(
                "MemberList", "Alarm", "LeaseGrant", "LeaseRevoke", "LeaseKeepAlive", "LeaseLeases", "Compact")) {
            assertThat(anonymous.outcome(method, "")).isEqualTo(NO_USER);
            assertThat(forger.outcome(method, "")).isEqualTo("invalid auth token");
        }
    }

    @Test
    void cve_2026_33343_nested_transactions_are_checked() {
        for (String inner : List.of(
                "compare {key: 'secret'}",
                "success {request_range {key: 'secret'}}",
                "failure {request_delete_range {key: 'secret'}}")) {
            assertThat(as("p").outcome("Txn", "failure {request_txn {success {request_txn {" + inner + "}}}}"))
                    .isEqualTo(DENIED);
        }
    }

    @Test
    void cve_2026_44283_previous_values_and_leases_are_checked_in_transactions() {
        assertThat(as("w").outcome("Txn", "success {request_put {key: 'app/k' prev_kv: true}}"))
                .isEqualTo(DENIED);
        assertThat(as("w").outcome("Txn", "success {request_put {key: 'app/k' lease: 2}}"))
                .isEqualTo(DENIED);
    }

    @Test
    void ghsa_xg4h_an_open_ended_watch_needs_more_than_its_first_key() {
        assertThat(as("r").outcome("Watch", "create_request {key: 'app/k' range_end: '\\000'}"))
                .isEqualTo(DENIED);
    }

    @Test
    void cve_2023_32082_the_keys_of_a_lease_are_not_revealed() {
        assertThat(as("p").explanation("LeaseTimeToLive", "ID: 2 keys: true"))
                .contains("attached to the lease")
                .doesNotContain("secret");
    }
}
