package dev.pharos.cli.pharos.operate;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.cli.pharos.services.ServicesContext;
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
import java.util.List;
import java.util.Map;

/** Fetches the data of the console's pages from a member. */
public record ConsolePages(Client client, Duration callTimeout) {
    /** A member waits this long for others that hang. */
    private static final Duration SERVER_WAIT = Duration.ofSeconds(5);

    public ConsolePages(ServicesContext context) {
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
            var call = RpcRequest.idempotent(ConsoleGrpc.getRenderMethod(), request, timeout);
            JsonObject data = JsonParser.parseString(
                            Futures.getResponse(client.rpc().channel().call(call))
                                    .getJson())
                    .getAsJsonObject();
            if (data.has("needsRoot")) {
                throw ExitException.error("this command requires the role root, because it shows all users and keys");
            }
            return data;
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

    static List<JsonObject> objects(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    static List<String> strings(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream()
                .map(text -> TerminalText.line(text.getAsString()))
                .toList();
    }

    /** Returns a field for a terminal; empty if it is missing. Clients choose the names of keys and users. */
    static String text(JsonObject json, String name) {
        return json.has(name) ? TerminalText.line(json.get(name).getAsString()) : "";
    }
}
