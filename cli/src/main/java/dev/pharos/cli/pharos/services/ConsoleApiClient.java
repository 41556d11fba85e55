package dev.pharos.cli.pharos.services;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.proto.pharospb.ConsoleGrpc;
import dev.pharos.wire.proto.pharospb.RenderRequest;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Fetches the data of the console's pages from a member. */
public record ConsoleApiClient(Client client, Duration callTimeout) {
    /** A member waits this long for others that hang. */
    static final Duration SERVER_WAIT = Duration.ofSeconds(5);

    private static final Set<String> TIMES =
            Set.of("time", "since", "requested", "acquired", "acquiredBefore", "expires", "oldestUnread");
    private static final Set<String> ONLY_FOR_BROWSERS = Set.of("isWritable", "keys", "prefix");

    public ConsoleApiClient(ServicesContext context) {
        this(context.client(), context.timeout());
    }

    /**
     * Returns a page.
     *
     * @throws ExitException if the server isn't a member of Pharos, or the page is for the role root
     */
    public JsonObject get(String page, Map<String, String> parameters) throws InterruptedException {
        Duration timeout = callTimeout.plus(SERVER_WAIT);
        RenderRequest request = RenderRequest.newBuilder()
                .setPage(page)
                .putAllParameters(parameters)
                .build();
        try {
            var call = RpcRequest.of(ConsoleGrpc.getRenderMethod(), request, timeout);
            return parse(Futures.getResponse(client.rpc().channel().call(call)).getJson());
        } catch (CallFailedException failure) {
            if (failure.code() == Status.Code.UNIMPLEMENTED) {
                throw ExitException.error("the server is etcd, an agent or a proxy,"
                        + " which does not support this command; list only Pharos members in --endpoints");
            }
            throw failure.code() == Status.Code.INVALID_ARGUMENT
                            && failure.error().isEmpty()
                    ? new IllegalArgumentException(failure.description(), failure)
                    : failure;
        }
    }

    /** Parses a page, or throws an {@link ExitException} if it is for the role root. */
    public static JsonObject parse(String page) {
        JsonObject data = JsonParser.parseString(page).getAsJsonObject();
        if (data.has("needsRoot")) {
            throw ExitException.error("this command requires the role root, because it shows all users and keys");
        }
        return data;
    }

    public static List<JsonObject> objects(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    public static List<String> strings(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream()
                .map(text -> TerminalText.line(text.getAsString()))
                .toList();
    }

    /** Returns a field for a terminal; empty if it is missing. Clients choose the names of keys and users. */
    public static String text(JsonObject json, String name) {
        return json.has(name) ? TerminalText.line(json.get(name).getAsString()) : "";
    }

    public static boolean isTrue(JsonObject json, String name) {
        return json.has(name) && json.get(name).getAsBoolean();
    }

    /** Returns a field with a time, in the local time zone and with its age; empty if it is missing. */
    public static String time(JsonObject json, String name) {
        if (!json.has(name)) {
            return "";
        }
        Instant time = Instant.ofEpochMilli(json.get(name).getAsLong());
        return DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT)
                        .format(time.atZone(ZoneId.systemDefault()))
                + " (" + InstanceFormatter.approximate(Duration.between(time, Instant.now())) + " ago)";
    }

    /** Returns a part of a page for {@code -o json}, with ISO 8601 times as in the other commands. */
    public static JsonElement toOutput(JsonElement data) {
        if (data.isJsonArray()) {
            JsonArray elements = new JsonArray();
            data.getAsJsonArray().forEach(element -> elements.add(toOutput(element)));
            return elements;
        }
        if (!data.isJsonObject()) {
            return data;
        }
        JsonObject fields = new JsonObject();
        data.getAsJsonObject().asMap().forEach((name, value) -> {
            if (TIMES.contains(name)) {
                fields.addProperty(name, Instant.ofEpochMilli(value.getAsLong()).toString());
            } else if (!ONLY_FOR_BROWSERS.contains(name)) {
                fields.add(name, toOutput(value));
            }
        });
        return fields;
    }
}
