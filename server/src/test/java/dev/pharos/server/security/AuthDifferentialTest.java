package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseStatus;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same random calls of several users to Pharos and to a real etcd, and compares the answers. */
@Timeout(180)
@Tag("long")
@Tag("etcd")
class AuthDifferentialTest {
    private static final int STEPS = Campaigns.length(1_000, 5_000);
    private static final long SEED = Campaigns.seed(1);
    private static final String COST = "--bcrypt-cost=4";

    /** After so many failed logins Pharos throttles, which etcd doesn't. */
    private static final int MAX_FAILED_LOGINS = 9;

    private final ResourceCloser resources = new ResourceCloser();
    private Side etcd;
    private Side pharos;

    @BeforeEach
    void start(@TempDir(factory = MemoryFolder.class) Path folder) throws InterruptedException {
        EtcdProcess.requireInstalled();
        EtcdProcess process = resources.register(
                EtcdProcess.builder(folder.resolve("etcd")).flags(COST).start());
        LocalCluster cluster = resources.register(LocalCluster.start(folder.resolve("pharos"), COST));
        etcd = new Side(resources.register(Connection.to(process.endpoint())));
        pharos = new Side(resources.register(Connection.to(cluster.endpoint())));
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void an_empty_transaction_needs_no_token_but_rejects_an_invalid_one() {
        for (String caller : List.of(AuthRequestGenerator.ANONYMOUS, AuthRequestGenerator.FORGER)) {
            var step = new AuthRequestGenerator.Step(caller, "Txn", "");
            assertThat(pharos.answer(step)).as(caller).isEqualTo(etcd.answer(step));
        }
    }

    @Test
    @Tag("campaign")
    void random_calls_get_the_same_answers() {
        AuthRequestGenerator generator = new AuthRequestGenerator(SEED, EtcdProcess.isAtLeast36());
        Set<String> seen = new TreeSet<>();
        Map<String, Integer> failedLogins = new HashMap<>();
        for (int i = 0; i < STEPS; i++) {
            AuthRequestGenerator.Step step = generator.next();
            if (step.method().equals("Authenticate")
                    && failedLogins.getOrDefault(step.caller(), 0) >= MAX_FAILED_LOGINS) {
                continue;
            }
            String expected = etcd.answer(step);
            assertThat(pharos.answer(step))
                    .as("seed %d, step %d: %s", SEED, i, step)
                    .isEqualTo(expected);
            if (expected.contains("authentication failed")) {
                failedLogins.merge(step.caller(), 1, Integer::sum);
            }
            if (AuthRequestGenerator.USERS.contains(step.caller())) {
                seen.add(step.method() + " " + expected.substring(0, expected.indexOf(':')));
            }
        }
        for (String method : List.of("Range", "Put", "DeleteRange", "Txn")) {
            assertThat(seen).contains(method + " OK", method + " PERMISSION_DENIED");
        }
    }

    /** One server, with the latest token of each user. */
    private static final class Side {
        private final Map<String, UserClient> clients = new HashMap<>();
        private final UserClient anonymous;

        Side(Connection connection) {
            anonymous = UserClient.anonymous(connection);
            UserClient root = anonymous.enableAuth();
            clients.put("root", root);
            clients.put(AuthRequestGenerator.ANONYMOUS, anonymous);
            clients.put(AuthRequestGenerator.FORGER, new UserClient(connection.channel(), "abcdefghijklmnop.1"));
            for (String user : AuthRequestGenerator.USERS) {
                root.addUser(user, "permType: READWRITE key: '%c'".formatted(user.charAt(0)));
                clients.put(user, anonymous.logIn(user));
            }
        }

        String answer(AuthRequestGenerator.Step step) {
            UserClient client = step.method().equals("Authenticate") ? anonymous : clients.get(step.caller());
            try {
                Message response = client.call(step.method(), step.request());
                if (response instanceof AuthenticateResponse login) {
                    clients.put(step.caller(), new UserClient(client.channel(), login.getToken()));
                }
                return "OK: " + describe(response);
            } catch (CompletionException failure) {
                Status status = Status.fromThrowable(failure);
                return status.getCode() + ": " + status.getDescription();
            }
        }

        /** Leaves out what depends on the member, on time or on chance. */
        private static String describe(Message response) {
            if (response instanceof LeaseTimeToLiveResponse lease) {
                return lease.getGrantedTTL() + " "
                        + lease.getKeysList().stream()
                                .map(key -> key.toStringUtf8())
                                .sorted()
                                .toList();
            }
            if (response instanceof LeaseLeasesResponse leases) {
                return leases.getLeasesList().stream()
                        .map(LeaseStatus::getID)
                        .sorted()
                        .toList()
                        .toString();
            }
            return TextFormat.shortDebugString(response)
                    .replaceAll("(cluster_id|member_id|raft_term|token): \\S+ ?", "");
        }
    }
}
