package dev.pharos.server.api.v2;

import com.google.common.collect.Lists;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.ClusterOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.v2.V2Api.V2HttpException;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.wire.internal.CompletionCause;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Handles {@code /v2/members} and {@code /v2/machines}. Thread-safe. */
record V2MembersHandler(MemberContext member, ClusterOperations cluster) implements V2Api.Handler {

    static final String PATH = "/v2/members";

    @Override
    public void handle(V2Call call, byte[] body) {
        String name = String.join("/", call.pathBelowRoute());
        if (call.head().isGet()) {
            call.login().requireUser();
            call.respond(200, get(name));
            return;
        }
        call.login().requireRoot();
        if (call.head().method().equals("POST")) {
            add(call, peerUrls(call, body));
        } else if (name.isEmpty()) {
            call.respond(CompleteHttpResponse.methodNotAllowed("GET,POST"));
        } else {
            long id = parseId(name);
            CompletionStage<?> changed = call.head().method().equals("PUT")
                    ? change(name, () -> cluster.update(call.principal(), id, peerUrls(call, body)))
                    : change(name, () -> remove(call.principal(), id));
            call.await(changed, done -> call.respond(CompleteHttpResponse.empty(204)));
        }
    }

    void listClientUrls(V2Call call, byte[] body) {
        call.login().requireUser();
        String urls = state().sorted().stream()
                .flatMap(each -> each.clientUrls().stream())
                .sorted()
                .collect(Collectors.joining(", "));
        call.respond(CompleteHttpResponse.of(200, CompleteHttpResponse.TEXT, urls));
    }

    private JsonBuilder get(String name) {
        if (name.equals("leader")) {
            return json(state().member(member.status().leader())
                    .orElseThrow(() -> new V2HttpException(503, "During election")));
        }
        if (!name.isEmpty()) {
            throw new V2HttpException(404, "Not found");
        }
        return JsonBuilder.object("members", Lists.transform(state().sorted(), V2MembersHandler::json));
    }

    private void add(V2Call call, List<String> peerUrls) {
        call.await(
                change("", () -> cluster.add(call.principal(), peerUrls, ClusterMember.Kind.VOTER)),
                added -> call.respond(
                        201, json(ClusterMember.voter(added.getMember().getID(), peerUrls))));
    }

    private CompletionStage<?> remove(Principal principal, long id) {
        if (state().removed().contains(id)) {
            throw new V2HttpException(410, "Member permanently removed: " + Long.toHexString(id));
        }
        return cluster.remove(principal, id);
    }

    /** Starts a change, and gives its errors the statuses of the v2 API. */
    private static <T> CompletionStage<T> change(String id, Supplier<CompletionStage<T>> start) {
        return CompletableFuture.completedFuture(start)
                .thenCompose(Supplier::get)
                .handle((done, failure) -> {
                    if (failure != null) {
                        throw translate(CompletionCause.of(failure), id);
                    }
                    return done;
                });
    }

    private static RuntimeException translate(Throwable failure, String id) {
        if (!(failure instanceof RequestRejectedException rejected)) {
            return failure instanceof RuntimeException other ? other : new IllegalStateException(failure);
        }
        return switch (rejected.error()) {
            case MEMBER_NOT_FOUND -> noSuchMember(id);
            case MEMBER_EXISTS -> new V2HttpException(409, "membership: ID exists");
            case PEER_URL_EXISTS -> new V2HttpException(409, "membership: peerURL exists");
            case BAD_MEMBER_URLS ->
                new V2HttpException(400, "peerURLs must list one or more URLs such as http://10.0.0.4:2380");
            default -> rejected;
        };
    }

    private static long parseId(String hex) {
        try {
            return Long.parseUnsignedLong(hex, 16);
        } catch (NumberFormatException malformed) {
            throw noSuchMember(hex);
        }
    }

    private static V2HttpException noSuchMember(String id) {
        return new V2HttpException(404, "No such member: " + id);
    }

    private static List<String> peerUrls(V2Call call, byte[] body) {
        String type = call.head().mediaType();
        if (!type.equals(CompleteHttpResponse.JSON)) {
            throw new V2HttpException(415, "Bad Content-Type " + type + ", accept application/json");
        }
        return V2JsonFields.parse(body).strings("peerURLs").stream()
                .map(String::strip)
                .sorted()
                .toList();
    }

    private ClusterState state() {
        return member.applied().cluster().state();
    }

    private static JsonBuilder json(ClusterMember member) {
        return new JsonBuilder()
                .with("id", member.hexId())
                .with("name", member.name())
                .with("peerURLs", member.peerUrls())
                .with("clientURLs", member.clientUrls());
    }
}
