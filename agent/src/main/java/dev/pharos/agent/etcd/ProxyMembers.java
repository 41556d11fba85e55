package dev.pharos.agent.etcd;

import static dev.pharos.runtime.text.JsonBuilder.object;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionListener;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The proxies that a member list names instead of the cluster's members, so that clients which update their endpoints
 * from it stay with the proxies. Proxies find each other by keys in the format of etcd's gRPC proxy. Thread-safe.
 */
public final class ProxyMembers implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ProxyMembers.class.getName());
    private static final int RETRY_SECONDS = 5;

    /**
     * How this proxy appears.
     *
     * @param prefix of the keys that list the proxies; empty to name only this one
     * @param ttl of this proxy's key
     */
    public record Options(String name, String url, String prefix, Duration ttl) {}

    private final Client client;
    private final Options options;
    private final @Nullable PrefixCache registered;
    private final @Nullable Session session;

    ProxyMembers(Client client, Options options) {
        this.client = client;
        this.options = options;
        boolean isRegistered = !options.prefix().isEmpty();
        this.registered = isRegistered ? PrefixCache.open(client, options.prefix() + "/") : null;
        this.session = isRegistered ? Session.openRecovering(client, options.ttl()) : null;
        if (session != null) {
            session.addListener(new SessionListener() {
                @Override
                public void onLeaseGranted(KeepAliveLease lease) {
                    register(lease);
                }

                @Override
                public void onLeaseLost(KeepAliveLease lease, LeaseLossReason reason) {
                    // The session gets a new lease.
                }
            });
        }
    }

    private void register(KeepAliveLease lease) {
        String metadata = object("name", options.name()).toString();
        String entry = object("Op", 0)
                .with("Addr", options.url())
                .with("Metadata", metadata)
                .toString();
        Put put = Put.of(options.prefix() + "/" + options.url(), entry).withLease(lease.id());
        whenDone(client.kv().async().put(put), (done, failure) -> {
            if (failure != null && !lease.lost().isDone()) {
                LOG.log(Level.WARNING, "cannot register this proxy, retrying: {0}", failure.getMessage());
                CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS)
                        .execute(() -> register(lease));
            }
        });
    }

    MemberListResponse list() {
        List<Member> proxies = registered == null
                ? List.of()
                : registered.snapshot().keyValues().stream()
                        .flatMap(entry -> parse(entry.value().toUtf8()).stream())
                        .toList();
        return MemberListResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .addAllMembers(proxies.isEmpty() ? List.of(member(options.name(), options.url())) : proxies)
                .build();
    }

    private static Optional<Member> parse(String json) {
        try {
            JsonObject entry = JsonParser.parseString(json).getAsJsonObject();
            JsonElement metadata = JsonParser.parseString(entry.get("Metadata").getAsString());
            return Optional.of(member(
                    metadata.getAsJsonObject().get("name").getAsString(),
                    entry.get("Addr").getAsString()));
        } catch (RuntimeException notAProxy) {
            // Gson has a different exception for each way in which a value can be wrong.
            return Optional.empty();
        }
    }

    private static Member member(String name, String url) {
        return Member.newBuilder().setName(name).addClientURLs(url).build();
    }

    @Override
    public void close() {
        if (session != null && registered != null) {
            registered.close();
            session.close();
        }
    }
}
