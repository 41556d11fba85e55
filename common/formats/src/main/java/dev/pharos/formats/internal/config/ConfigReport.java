package dev.pharos.formats.internal.config;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The response of an instance to {@link ConfigQuestion}s. Readers must treat its strings as untrusted.
 *
 * @param instance a human-readable name, such as HOST:PORT
 * @param questions the keys of the questions that it answers
 * @param healthProblem why the instance is unhealthy; empty if it is healthy
 * @param remark additional information for the operator, or empty
 */
public record ConfigReport(String instance, List<String> questions, State state, String healthProblem, String remark) {
    private static final int MAX_TEXT_CHARS = 1000;

    /**
     * The configuration that an instance runs.
     *
     * @param revision the last revision at which this configuration was the cluster's current configuration
     * @param newestKey the most recently changed key, or empty
     * @param trial the token of a change for which the instance is a canary, or empty
     * @param rejection why the instance rejected the newest configuration or the trial, or empty
     */
    public record State(long revision, String newestKey, String newestHash, String trial, String rejection) {}

    public boolean answers(ConfigMarker question) {
        return questions.contains(question.key());
    }

    /** Returns "rejected", "unhealthy", "canary" or "current". */
    public String summary() {
        if (!state.rejection.isEmpty()) {
            return "rejected";
        }
        if (!healthProblem.isEmpty()) {
            return "unhealthy";
        }
        return state.trial.isEmpty() ? "current" : "canary";
    }

    /** Returns the rejection, the health problem and the remark in one line. */
    public String details() {
        return Stream.of(state.rejection, healthProblem, remark)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    public Bytes encode() {
        JsonArray keys = new JsonArray();
        questions.forEach(keys::add);
        JsonObject json = new JsonObject();
        json.addProperty("instance", instance);
        json.add("questions", keys);
        json.addProperty("revision", state.revision);
        json.addProperty("newestKey", state.newestKey);
        json.addProperty("newestHash", state.newestHash);
        json.addProperty("trial", state.trial);
        json.addProperty("rejection", shorten(state.rejection));
        json.addProperty("healthProblem", shorten(healthProblem));
        json.addProperty("remark", shorten(remark));
        return Bytes.fromUtf8(json.toString());
    }

    /** Returns an empty result if the value is malformed. */
    public static Optional<ConfigReport> parse(Bytes value) {
        try {
            JsonObject json = JsonParser.parseString(value.toUtf8()).getAsJsonObject();
            return Optional.of(new ConfigReport(
                    text(json, "instance"),
                    json.getAsJsonArray("questions").asList().stream()
                            .map(JsonElement::getAsString)
                            .toList(),
                    new State(
                            json.get("revision").getAsLong(),
                            json.get("newestKey").getAsString(),
                            text(json, "newestHash"),
                            text(json, "trial"),
                            text(json, "rejection")),
                    text(json, "healthProblem"),
                    text(json, "remark")));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    private static String text(JsonObject json, String field) {
        return shorten(json.get(field).getAsString());
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS)).replaceAll("\\s+", " ");
    }
}
