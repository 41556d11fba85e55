package dev.pharos.server.observation.health;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A check of the probes {@code /livez} and {@code /readyz}.
 *
 * @param run runs the check and returns the error, or nothing if it succeeds
 */
record ProbeCheck(String name, Function<MemberHealthSource, CompletionStage<Optional<String>>> run) {
    private static final ProbeCheck SERIALIZABLE_READ =
            new ProbeCheck("serializable_read", member -> HealthCheckErrors.of(member::serializableRead));
    private static final ProbeCheck LINEARIZABLE_READ =
            new ProbeCheck("linearizable_read", member -> HealthCheckErrors.of(member::linearizableRead));
    private static final ProbeCheck DATA_CORRUPTION = new ProbeCheck(
            "data_corruption", member -> completed(member.alarms().contains("CORRUPT"), "alarm activated: CORRUPT"));
    private static final ProbeCheck NON_LEARNER =
            new ProbeCheck("non_learner", member -> completed(member.isLearner(), "not supported for learner"));

    static final List<ProbeCheck> LIVEZ = List.of(SERIALIZABLE_READ);
    static final List<ProbeCheck> READYZ = List.of(DATA_CORRUPTION, SERIALIZABLE_READ, LINEARIZABLE_READ, NON_LEARNER);

    private static CompletionStage<Optional<String>> completed(boolean failed, String error) {
        return CompletableFuture.completedFuture(failed ? Optional.of(error) : Optional.empty());
    }
}
