package dev.pharos.server.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.hostile.AttackedServer.Outcome;
import dev.pharos.testkit.selection.Campaigns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the attacks one after the other on the same server. Each must leave the server alive, another client served, and
 * no memory behind. {@code -Dpharos.only=REGEX} selects attacks by name.
 */
@Timeout(300)
@Tag("long")
@Tag("campaign")
class AttackTest {
    private static final Duration QUIET = Duration.ofMillis(Campaigns.length(200, 1_000));
    private static final Duration TIME = Duration.ofMillis(Campaigns.length(500, 20_000));

    @TempDir
    private static Path folder;

    private static @Nullable AttackedServer server;
    private static int servers;

    /** Returns the server, or a new one if an attack has ended it. */
    private static AttackedServer server() throws IOException {
        if (server == null || !server.isAlive()) {
            end();
            server = AttackedServer.start(Files.createDirectory(folder.resolve("server-" + ++servers)));
        }
        return server;
    }

    @AfterAll
    static void end() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    private static Stream<Attack> selected(Attack[]... attacks) {
        return Stream.of(attacks)
                .flatMap(Stream::of)
                .filter(attack -> attack.toString().matches(System.getProperty("pharos.only", ".*")));
    }

    static Stream<Attack> grpcAttacks() {
        return selected(GrpcAttack.values(), FloodAttack.values(), ReaderAttack.values());
    }

    static Stream<Attack> httpAttacks() {
        return selected(HttpAttack.values(), PeerAttack.values());
    }

    /** The agent's tests run these attacks against its etcd endpoint, too. */
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("grpcAttacks")
    void misuse_of_grpc_does_not_affect_other_clients(Attack attack) throws IOException, InterruptedException {
        withstand(attack);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("httpAttacks")
    void misuse_of_http_and_of_the_peer_port_does_not_affect_other_clients(Attack attack)
            throws IOException, InterruptedException {
        withstand(attack);
    }

    private static void withstand(Attack attack) throws IOException, InterruptedException {
        Outcome outcome = server().attack(attack, QUIET, TIME);
        System.out.println(attack + "\n  before: " + outcome.before() + "\n  during: " + outcome.during());
        assertThat(outcome.during().failures()).as(outcome.toString()).isEmpty();
        // Latencies depend on the machine, but a client that gets fewer answers than this is being starved.
        assertThat((long) outcome.answersUnderFullAttack())
                .as(outcome.toString())
                .isGreaterThanOrEqualTo(Math.max(AttackTarget.MIN_ANSWERS, TIME.toSeconds()));
    }
}
