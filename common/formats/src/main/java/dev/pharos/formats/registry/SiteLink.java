package dev.pharos.formats.registry;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The state of a link, which copies the keys under one prefix from another site. Instances are immutable.
 *
 * @param prefix the prefix of the keys in the other site
 */
public record SiteLink(String site, String prefix, State state, Report report) {
    /** How long a copy counts as current after its source has confirmed it. */
    public static final Duration FRESH_TIME = Duration.ofSeconds(10);

    private static final int MAX_REPORT_BYTES = 16 * 1024;

    /** How far a copy can be trusted. */
    public enum State {
        /** The first copy isn't complete yet. */
        WAITING,
        /** The source has confirmed the copy within {@link #FRESH_TIME}. */
        CURRENT,
        /** The link is broken, and the last good state is still in use. */
        STALE,
        /** The link has been broken for too long, and the copied services get no calls. */
        DROPPED;

        /** Returns the name in lower case. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The report that the active agent writes about a link. The agent writes a report whenever something changes, and
     * otherwise once a minute.
     *
     * @param source the URLs of the other site
     * @param maxStale how long the copy is used without a confirmation, or zero if the copy is never dropped
     * @param problem why the link does not work, or an empty string if the link works
     * @param skipped which keys are not copied and why, or an empty string if no keys are skipped
     */
    public record Report(
            String agent,
            String source,
            Duration maxStale,
            Optional<Confirmation> confirmation,
            String problem,
            String skipped) {
        /** Returns the stored form, which is JSON. */
        public String encode() {
            JsonObject json = new JsonObject();
            json.addProperty("agent", agent);
            json.addProperty("source", source);
            json.addProperty("maxStaleSeconds", maxStale.toSeconds());
            confirmation.ifPresent(last -> {
                json.addProperty("confirmed", last.at().toString());
                json.addProperty("revision", last.revision());
                json.addProperty("lagMillis", last.lag().toMillis());
            });
            json.addProperty("problem", problem);
            json.addProperty("skipped", skipped);
            return json.toString();
        }

        /** Decodes the stored form. If the value is malformed, the result is a report that describes this problem. */
        public static Report decode(Bytes value) {
            try {
                JsonObject json = JsonParser.parseString(value.slice(0, Math.min(value.length(), MAX_REPORT_BYTES))
                                .toUtf8())
                        .getAsJsonObject();
                return new Report(
                        json.get("agent").getAsString(),
                        json.get("source").getAsString(),
                        Duration.ofSeconds(json.get("maxStaleSeconds").getAsInt()),
                        Optional.ofNullable(json.get("confirmed"))
                                .map(at -> new Confirmation(
                                        Instant.ofEpochMilli(
                                                Instant.parse(at.getAsString()).toEpochMilli()),
                                        json.get("revision").getAsLong(),
                                        Duration.ofMillis(json.get("lagMillis").getAsInt()))),
                        json.get("problem").getAsString(),
                        json.get("skipped").getAsString());
            } catch (RuntimeException malformed) {
                return new Report("", "", FRESH_TIME, Optional.empty(), "the link's status report is malformed", "");
            }
        }
    }

    /**
     * A moment at which the copy was equal to its source.
     *
     * @param at the time, according to the clock of the agent
     * @param revision the revision of the source
     * @param lag how long the confirmation took, which includes a round trip and the changes that were in transit
     */
    public record Confirmation(Instant at, long revision, Duration lag) {}

    /**
     * Reads the state of a link; empty if there is no such link.
     *
     * @param values returns the value of a key
     */
    static Optional<SiteLink> read(SiteKeys keys, String prefix, Function<String, Optional<Bytes>> values) {
        return values.apply(keys.reportKey(prefix)).map(Report::decode).map(report -> {
            State state;
            if (!report.maxStale().isZero()
                    && values.apply(keys.usableKey(prefix)).isEmpty()) {
                state = State.DROPPED;
            } else {
                state = values.apply(keys.freshKey(prefix)).isPresent() ? State.CURRENT : State.STALE;
            }
            return new SiteLink(keys.site(), prefix, report.confirmation().isEmpty() ? State.WAITING : state, report);
        });
    }

    /** Reads all links from the keys below {@link SiteKeys#LINKS}, ordered by site and prefix. */
    public static List<SiteLink> readAll(Map<String, Bytes> values) {
        return values.keySet().stream()
                .sorted()
                .map(key -> key.split("/", 4))
                .filter(parts -> parts.length == 4 && SiteKeys.isName(parts[1]) && parts[2].equals("report"))
                .flatMap(parts ->
                        read(new SiteKeys(parts[1]), parts[3], key -> Optional.ofNullable(values.get(key))).stream())
                .toList();
    }

    /**
     * Returns this link as seen by a reader whose own registry has not responded for the given time. A current link is
     * reported as stale once that time reaches twice {@link #FRESH_TIME}.
     */
    public SiteLink seenAfter(Duration silence) {
        // A connected reader gets a response from its registry at least once in each FRESH_TIME.
        if (state != State.CURRENT || silence.compareTo(FRESH_TIME.multipliedBy(2)) < 0) {
            return this;
        }
        String problem = "the registry of this site is not responding";
        return new SiteLink(
                site,
                prefix,
                State.STALE,
                new Report(report.agent, report.source, report.maxStale, report.confirmation, problem, report.skipped));
    }

    /** Returns whether the copy is in use. */
    public boolean isUsable() {
        return state == State.CURRENT || state == State.STALE;
    }

    /**
     * Returns an upper bound for the time since the source last confirmed the copy. The result is empty if the source
     * has never confirmed the copy.
     */
    public Optional<Duration> age(Instant now) {
        return report.confirmation().map(last -> {
            Duration age = now.isAfter(last.at()) ? Duration.between(last.at(), now) : Duration.ZERO;
            return state == State.CURRENT && age.compareTo(FRESH_TIME) > 0 ? FRESH_TIME : age;
        });
    }

    /** Returns a one-line description of how current the copy is, including any problem. */
    public String describe(Instant now) {
        String confirmed = age(now).map(age -> state == State.CURRENT
                        ? "confirmed within " + FRESH_TIME.toSeconds() + " s"
                        : "last confirmed at most " + age.toSeconds() + " s ago")
                .orElse("never confirmed");
        return state.text() + ", " + confirmed + (problem().isEmpty() ? "" : ": " + problem());
    }

    /** Returns why the link does not work. The string is empty if the link works or is making its first copy. */
    public String problem() {
        return report.problem().isEmpty() && (state == State.STALE || state == State.DROPPED)
                ? "no agent has reported recently; the last report came from " + report.agent()
                : report.problem();
    }
}
