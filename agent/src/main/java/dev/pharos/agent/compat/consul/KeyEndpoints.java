package dev.pharos.agent.compat.consul;

import static dev.pharos.agent.compat.HttpStatusException.require;
import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import dev.pharos.agent.compat.CompatibilityServer;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.consul.FollowedKeys.Listing;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The paths below {@code /v1/kv/}: the store's own keys, with the permissions of the caller. */
final class KeyEndpoints {
    private static final String CONTENT_POLICY = "Content-Security-Policy";

    private final CompatibilityServer server;
    private final GuardedView view;
    private final FollowedKeys followed;

    KeyEndpoints(CompatibilityServer server, ParkedQueries parked, GuardedView view) {
        this.server = server;
        this.view = view;
        this.followed = new FollowedKeys(server, parked, view);
    }

    CompletableFuture<Reply> handle(ConsulRequest call, String site) {
        if (call.has("acquire") || call.has("release")) {
            throw ConsulApi.unsupported("session");
        }
        String method = call.request().method();
        boolean isPrefix = !method.equals("PUT") && (call.has("recurse") || (method.equals("GET") && call.has("keys")));
        require(isPrefix || !call.argument().isEmpty(), "Missing key name");
        require(
                call.argument().indexOf('\0') < 0 && !call.argument().contains("\uFFFD"),
                "Invalid key name: it must be UTF-8 without NUL characters");
        Bytes prefix = Bytes.fromUtf8(site.equals(server.registry().site()) ? "" : copyPrefix(call, site));
        Bytes key = prefix.concat(Bytes.fromUtf8(call.argument()));
        KeyRange keys = isPrefix ? KeyRange.prefix(key) : KeyRange.single(key);
        return switch (method) {
            case "GET" -> get(call, keys, prefix.length());
            case "PUT" -> put(call, keys).thenApply(done -> call.reply(new JsonPrimitive(done)));
            default -> delete(call, keys).thenApply(done -> call.reply(new JsonPrimitive(done)));
        };
    }

    private String copyPrefix(ConsulRequest call, String site) {
        List<SiteLink> links = server.registry().links().get().stream()
                .filter(link -> link.site().equals(site))
                .toList();
        if (links.isEmpty()) {
            throw ConsulApi.unknownSite(site);
        }
        require(
                call.request().method().equals("GET"),
                "imported keys are read-only; change the key in its home site, " + site);
        if (links.stream().noneMatch(link -> link.isUsable() && call.argument().startsWith(link.prefix()))) {
            throw new HttpStatusException(
                    503, "no working link imports these keys from the site " + site + "; see pharos sites list");
        }
        return new SiteKeys(site).copyPrefix();
    }

    /** @param hidden the length of the prefix that the caller doesn't see */
    private CompletableFuture<Reply> get(ConsulRequest call, KeyRange keys, int hidden) {
        ConsulRequest.Wait wait = call.parseWait();
        FollowedKeys.Follower follower = followed.follow(call.user(), keys, !call.has("keys"));
        return follower.query(call, wait)
                .thenCompose(listing -> server.responses()
                        .get(
                                call.cacheQuery(follower.identity, listing.bytes()),
                                listing.index(),
                                () -> render(call, listing, hidden))
                        .thenApply(reply -> reply.with(ConsulRequest.headers(listing.index(), view.outageDuration()))));
    }

    private static Reply render(ConsulRequest call, Listing listing, int hidden) {
        List<KeyValue> pairs = listing.pairs().stream()
                .filter(pair -> !pair.key().endsWith(FollowedKeys.FLAGS))
                .toList();
        if (pairs.isEmpty() && !(call.has("keys") && call.argument().isEmpty())) {
            return Reply.empty(404);
        }
        if (call.has("keys")) {
            return call.reply(JsonBuilder.toJson(pairs.stream()
                    .map(pair -> cut(pair.key().slice(hidden).toUtf8(), call))
                    .distinct()
                    .toList()));
        }
        if (call.has("raw") && !call.has("recurse")) {
            return Reply.of(200, "text/plain", pairs.get(0).value().toByteArray())
                    .with(Map.of(CONTENT_POLICY, "sandbox"));
        }
        return call.reply(pairs.stream()
                .map(pair -> object("LockIndex", 0)
                        .with("Key", pair.key().slice(hidden).toUtf8())
                        .with("Flags", new BigInteger(Long.toUnsignedString(listing.flagsOf(pair))))
                        .with(
                                "Value",
                                pair.value().isEmpty()
                                        ? JsonNull.INSTANCE
                                        : Base64.getEncoder()
                                                .encodeToString(pair.value().toByteArray()))
                        .with("CreateIndex", pair.createRevision())
                        .with("ModifyIndex", pair.modRevision())
                        .build()));
    }

    private static String cut(String key, ConsulRequest call) {
        String separator = call.text("separator");
        int at = separator.isEmpty()
                ? -1
                : key.indexOf(separator, call.argument().length());
        return at < 0 ? key : key.substring(0, at + separator.length());
    }

    /** A put that changes nothing isn't written, so that it wakes no blocking query. */
    private static CompletableFuture<Boolean> put(ConsulRequest call, KeyRange keys) {
        long flags = call.unsigned("flags");
        long expected = call.unsigned("cas");
        Bytes key = keys.key();
        Bytes value = call.request().body();
        Txn txn = (call.has("cas") ? Txn.when(Compare.modRevision(key, Compare.Operator.EQUAL, expected)) : Txn.of())
                .then(Put.of(key, value));
        Txn write = flags == 0
                ? txn
                : txn.then(Put.of(key.concat(FollowedKeys.FLAGS), Bytes.fromUtf8(Long.toUnsignedString(flags))));
        call.user().requireWrite(keys);
        CompletableFuture<Boolean> isThere = !call.user().permissions().mayRead(keys)
                ? CompletableFuture.completedFuture(false)
                : FollowedKeys.fetch(call.user(), keys, true)
                        .thenApply(listing -> listing.pairs().stream()
                                .anyMatch(pair -> pair.value().equals(value)
                                        && pair.lease() == 0
                                        && listing.flagsOf(pair) == flags
                                        && (!call.has("cas") || pair.modRevision() == expected)));
        return isThere.thenCompose(same -> same
                ? CompletableFuture.completedFuture(true)
                : call.user().client().kv().async().commit(write).thenApply(TxnResult::succeeded));
    }

    private CompletableFuture<Boolean> delete(ConsulRequest call, KeyRange keys) {
        require(!call.has("cas") || keys.isSingle(), "Conflicting flags: cas and recurse");
        // In Consul, this deletes no services.
        require(
                keys.isSingle()
                        || !keys.covers(KeyRange.prefix(
                                Bytes.fromUtf8(server.registry().keys().rootPrefix()))),
                "this request would also delete all services, which are stored as keys; specify a longer prefix, or"
                        + " use etcdctl del");
        Bytes side = keys.key().concat(FollowedKeys.FLAGS);
        Txn delete = Txn.of(Delete.range(keys));
        if (keys.isSingle() && call.user().permissions().mayWrite(KeyRange.single(side))) {
            delete = delete.then(Delete.key(side));
        }
        AsyncKv kv = call.user().client().kv().async();
        if (!call.has("cas")) {
            return kv.commit(delete).thenApply(done -> true);
        }
        return kv.commit(delete.and(Compare.modRevision(keys.key(), Compare.Operator.EQUAL, call.unsigned("cas")))
                        .otherwise(Get.key(keys.key()).countOnly()))
                .thenApply(result -> result.succeeded() || result.get(0).count() == 0);
    }
}
