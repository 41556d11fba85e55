package dev.pharos.agent.compat.consul;

import static dev.pharos.agent.compat.HttpStatusException.require;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.JsonFields;
import dev.pharos.agent.compat.ResponseCache;
import dev.pharos.agent.compat.ResponseWriter;
import dev.pharos.agent.compat.User;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A request, with the rules for parameters that all paths share.
 *
 * @param argument the rest of the path, such as a name or a key
 */
record ConsulRequest(Request request, User user, String argument) {
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);
    private static final Set<String> TRUE = Set.of("", "1", "t", "true");
    private static final Set<String> FALSE = Set.of("0", "f", "false");
    private static final int JITTER_FRACTION = 16;
    private static final List<String> SELECTING =
            List.of("dc", "filter", "keys", "node-meta", "passing", "pretty", "raw", "recurse", "separator", "tag");
    private static final Gson PLAIN =
            new GsonBuilder().serializeNulls().disableHtmlEscaping().create();
    private static final Gson PRETTY = PLAIN.newBuilder().setPrettyPrinting().create();

    /**
     * What a read waits for.
     *
     * @param index the response's index must be higher; 0 to respond immediately
     * @param isStale whether a stale response is acceptable
     * @param isConsistent whether the response must include all earlier writes
     */
    record Wait(long index, Duration time, boolean isStale, boolean isConsistent) {
        Wait ended() {
            return new Wait(0, Duration.ZERO, isStale, isConsistent);
        }
    }

    static void requireDefault(String name, String value) {
        if (!value.isEmpty() && !value.equals("default")) {
            throw new HttpStatusException(
                    501,
                    "namespaces, partitions and peers are not supported, but the request sets " + name
                            + "; separate services with user permissions or with sites");
        }
    }

    boolean has(String name) {
        return request.query().containsKey(name);
    }

    String text(String name) {
        return request.parameter(name).orElse("");
    }

    /** A name without a value is true. */
    boolean flag(String name) {
        String value = GuardedView.fold(text(name));
        require(TRUE.contains(value) || FALSE.contains(value), "Invalid value for ?" + name);
        return has(name) && TRUE.contains(value);
    }

    /** The result has the bits of an unsigned number. */
    long unsigned(String name) {
        try {
            return has(name) ? Long.parseUnsignedLong(text(name)) : 0;
        } catch (NumberFormatException malformed) {
            throw new HttpStatusException(400, "Invalid " + name + ": it must be a non-negative integer");
        }
    }

    Wait parseWait() {
        require(!has("stale") || !has("consistent"), "Cannot specify ?stale with ?consistent, conflicting semantics.");
        long index = text("index").isEmpty() ? 0 : unsigned("index");
        Duration time;
        try {
            time = text("wait").isEmpty() ? DEFAULT_WAIT : GoDuration.parse(text("wait"));
        } catch (IllegalArgumentException malformed) {
            throw new HttpStatusException(400, "Invalid wait time: specify a duration with a unit, such as 55s");
        }
        long nanos = (time.isNegative() || time.isZero() ? DEFAULT_WAIT : Collections.min(List.of(time, MAX_WAIT)))
                .toNanos();
        return new Wait(
                index < 0 ? Long.MAX_VALUE : index,
                Duration.ofNanos(nanos + ThreadLocalRandom.current().nextLong(nanos / JITTER_FRACTION + 1)),
                has("stale"),
                has("consistent"));
    }

    JsonFields body() {
        return JsonFields.parse(request.body().toUtf8());
    }

    /** @param sample has all fields of the items that are to be filtered */
    Predicate<JsonObject> filter(JsonObject sample) {
        require(request.parameters("filter").size() < 2, "Invalid filter: join multiple filters with \"and\"");
        return text("filter").isBlank() ? item -> true : FilterParser.parse(text("filter"), sample);
    }

    /** Thread-safe. */
    Reply reply(JsonElement json) {
        ResponseWriter text = new ResponseWriter();
        gson().toJson(json, text);
        return text.toReply("application/json");
    }

    /** Streams a list, without holding all items in memory as objects. Thread-safe. */
    Reply reply(Stream<? extends JsonElement> items) {
        return reply("[", items.map(item -> gson().toJson(item)), "]");
    }

    /** Writes an object that has each item under one of its own fields, if it passes the {@link #filter}. */
    Reply replyBy(String field, JsonObject sample, Stream<JsonObject> items) {
        return reply("{", items.filter(filter(sample)).map(item -> item.get(field) + ":" + gson().toJson(item)), "}");
    }

    private Gson gson() {
        return has("pretty") ? PRETTY : PLAIN;
    }

    private static Reply reply(String start, Stream<String> items, String end) {
        ResponseWriter text = new ResponseWriter();
        text.writeAll(start, items, ",", end);
        return text.toReply("application/json");
    }

    /** @param source identifies the data, if the path does not */
    ResponseCache.Query cacheQuery(Object source, long heldBytes) {
        List<List<String>> parameters =
                SELECTING.stream().map(request::parameters).toList();
        return new ResponseCache.Query(
                request, user, List.of(source, request.path(), parameters, user.permissions()), heldBytes);
    }

    /** @param outageDuration for how long the cluster has been unavailable */
    static Map<String, String> headers(long index, Duration outageDuration) {
        return Map.of(
                "X-Consul-Index", Long.toString(index),
                "X-Consul-KnownLeader", Boolean.toString(outageDuration.isZero()),
                "X-Consul-Effective-Consistency", outageDuration.isZero() ? "leader" : "stale",
                "X-Consul-LastContact", Long.toString(outageDuration.toMillis()));
    }
}
