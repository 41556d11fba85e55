package dev.pharos.server.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.hostile.AttackedServer.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each attack in full, on its own server. The normal build excludes it. */
@Tag("campaign")
class AttackCampaignTest {
    private static final Duration TIME = Duration.ofSeconds(Integer.getInteger("pharos.hostile.seconds", 30));

    /** An attack uses resources of the machine even if the server rejects it. */
    private static final Duration TOLERATED = Duration.ofMillis(20);

    @TempDir
    private Path folder;

    static Stream<Attack> attacks() {
        return Stream.<Attack[]>of(
                        HttpAttack.values(),
                        GrpcAttack.values(),
                        FloodAttack.values(),
                        ReaderAttack.values(),
                        PeerAttack.values())
                .flatMap(Arrays::stream)
                .filter(attack -> attack.toString().matches(System.getProperty("pharos.hostile.only", ".*")));
    }

    @ParameterizedTest
    @MethodSource("attacks")
    void honest_clients_hardly_notice(Attack attack) throws InterruptedException {
        try (AttackedServer server = AttackedServer.start(folder)) {
            Outcome outcome = server.attack(attack, TIME, TIME);
            System.out.println(attack + "\n  before: " + outcome.before() + "\n  during: " + outcome.during());
            assertThat(outcome.during().failures()).isEqualTo(List.of());
            assertThat(outcome.during().p99())
                    .as(outcome.toString())
                    .isLessThan(outcome.before().p99().multipliedBy(2).plus(TOLERATED));
        }
    }
}
