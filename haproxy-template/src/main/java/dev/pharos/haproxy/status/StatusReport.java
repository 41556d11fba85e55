package dev.pharos.haproxy.status;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.haproxy.sync.SyncStatus.Problem;
import dev.pharos.haproxy.sync.SyncStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * The status of the program at one moment. Immutable.
 *
 * @param at the time of the report
 * @param registryAge how old the known state of the registry is at most
 * @param runsFor the time since the program was started, which may be shorter
 * @param refusal what the registry refuses this program, and why
 */
public record StatusReport(Instant at, State state, Duration registryAge, Duration runsFor, Optional<String> refusal) {

    /** If the registry is reachable, there is news from it at least every 30 seconds. */
    private static final Duration SILENCE = Duration.ofMinutes(1);

    private static final String SILENT =
            "the registry does not answer; everything goes on as it was, and follows no changes until it does";

    /** Returns whether the complete state of the registry is active. */
    boolean isHealthy() {
        return currentProblem().isEmpty()
                && state.heldSettings().isEmpty()
                && state.conflicts().isEmpty();
    }

    private Optional<Problem> currentProblem() {
        return state.trouble()
                .or(() -> refusal.map(reason -> new Problem(at, reason)))
                .or(this::silence);
    }

    /** Returns a problem if there has been no news from the registry for a long time. */
    public Optional<Problem> silence() {
        return registryAge.compareTo(SILENCE) < 0 || runsFor.compareTo(SILENCE) < 0
                ? Optional.empty()
                : Optional.of(new Problem(at.minus(registryAge), SILENT));
    }

    /** Returns the conflict of a service from an earlier report in JSON, if it has one. */
    public static Optional<String> conflict(Optional<String> json, String service) {
        return json.map(text -> JsonParser.parseString(text).getAsJsonObject().getAsJsonObject("conflicts"))
                .map(conflicts -> conflicts.get(service))
                .map(JsonElement::getAsString);
    }

    public String json() {
        JsonObject text = new JsonObject();
        text.addProperty("at", at.toString());
        text.addProperty("well", isHealthy());
        currentProblem().ifPresent(problem -> {
            text.addProperty("trouble", problem.text());
            text.addProperty("troubleSince", problem.since().toString());
        });
        text.addProperty("registryAgeSeconds", registryAge.toMillis() / 1000.0);
        state.last().ifPresent(last -> {
            JsonObject generation = new JsonObject();
            generation.addProperty("number", last.generation());
            generation.addProperty("at", last.at().toString());
            generation.addProperty("revision", last.revision());
            generation.addProperty("how", last.story());
            generation.addProperty("tookMillis", last.took().toMillis());
            text.add("generation", generation);
        });
        state.pinned().ifPresent(number -> text.addProperty("pinnedTo", number));
        JsonArray held = new JsonArray();
        state.heldSettings().forEach(held::add);
        text.add("heldSettings", held);
        JsonObject conflicts = new JsonObject();
        state.conflicts().forEach(conflicts::addProperty);
        text.add("conflicts", conflicts);
        JsonObject counts = new JsonObject();
        state.counts().forEach((event, count) -> counts.addProperty(word(event), count));
        text.add("counts", counts);
        return new GsonBuilder()
                .setPrettyPrinting()
                .disableHtmlEscaping()
                .create()
                .toJson(text);
    }

    private static String word(Enum<?> event) {
        return event.name().toLowerCase(Locale.ROOT);
    }
}
