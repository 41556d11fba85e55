package dev.pharos.haproxy.status;

import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.pharos.haproxy.sync.SyncStatus.LastChange;
import dev.pharos.haproxy.sync.SyncStatus.Problem;
import dev.pharos.haproxy.sync.SyncStatus.State;
import dev.pharos.runtime.text.JsonBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * The status of haproxy-template at one moment. Immutable.
 *
 * @param at the time of the report
 * @param registryAge how old the known state of the registry is at most
 * @param runsFor the time since the process was started, which may be shorter
 * @param rejection which requests the registry rejects, and why
 */
public record StatusReport(
        Instant at, State state, Duration registryAge, Duration runsFor, Optional<String> rejection) {
    private static final Gson JSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    /** If the registry is reachable, it responds at least every 30 seconds. */
    private static final Duration MAX_REGISTRY_AGE = Duration.ofMinutes(1);

    private static final String REGISTRY_UNAVAILABLE =
            "the registry does not respond; the current configuration stays in effect until it is available again";

    /** Returns whether the complete state of the registry is active. */
    boolean isHealthy() {
        return currentProblem().isEmpty()
                && state.heldSettings().isEmpty()
                && state.conflicts().isEmpty();
    }

    private Optional<Problem> currentProblem() {
        return state.problem()
                .or(() -> rejection.map(reason -> new Problem(at, reason)))
                .or(this::silence);
    }

    /** Returns a problem if the registry has not responded for a long time. */
    public Optional<Problem> silence() {
        return registryAge.compareTo(MAX_REGISTRY_AGE) < 0 || runsFor.compareTo(MAX_REGISTRY_AGE) < 0
                ? Optional.empty()
                : Optional.of(new Problem(at.minus(registryAge), REGISTRY_UNAVAILABLE));
    }

    /** Returns the conflict of a service from an earlier report in JSON, if it has one. */
    public static Optional<String> conflict(Optional<String> json, String service) {
        return json.map(text -> JsonParser.parseString(text).getAsJsonObject().getAsJsonObject("conflicts"))
                .map(conflicts -> conflicts.get(service))
                .map(JsonElement::getAsString);
    }

    public String json() {
        Optional<Problem> problem = currentProblem();
        JsonBuilder counts = new JsonBuilder();
        state.counts().forEach((event, count) -> counts.with(event.name().toLowerCase(Locale.ROOT), count));
        return JSON.toJson(object("at", at.toString())
                .with("healthy", isHealthy())
                .with("trouble", problem.map(Problem::text))
                .with("troubleSince", problem.map(Problem::since).map(Instant::toString))
                .with("registryAgeSeconds", registryAge.toMillis() / 1000.0)
                .with("generation", state.last().map(StatusReport::describe))
                .with("pinnedTo", state.pinned())
                .with("heldSettings", state.heldSettings())
                .with("conflicts", state.conflicts())
                .with("counts", counts)
                .build());
    }

    private static JsonBuilder describe(LastChange last) {
        return object("number", last.generation())
                .with("at", last.at().toString())
                .with("revision", last.revision())
                .with("how", last.story())
                .with("tookMillis", last.took().toMillis());
    }
}
