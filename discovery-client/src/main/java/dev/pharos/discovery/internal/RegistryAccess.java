package dev.pharos.discovery.internal;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.model.DiscoveryException.Reason;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.pharospb.ConsumersGrpc;
import dev.pharos.wire.proto.pharospb.IsWatchedRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Checks whether this client can read and write the registry, for error messages. The futures complete normally if it
 * can, and otherwise fail with a {@link DiscoveryException}. Thread-safe.
 */
public final class RegistryAccess {
    /** The status codes for invalid or missing credentials. */
    private static final Set<Status.Code> LOGIN_FAILURES =
            Set.of(Status.Code.UNAUTHENTICATED, Status.Code.INVALID_ARGUMENT);

    private final Client client;

    public RegistryAccess(Client client) {
        this.client = client;
    }

    /**
     * Returns where the search for similar service names begins. An application works without that search, so its first
     * key differs from that of a catalog, and a health check can ignore its denial.
     */
    public static String startOfNameSearch(DiscoveryKeys keys) {
        return keys.rootPrefix() + '\0';
    }

    /** Checks whether the keys with this prefix can be read. Completes with the number of keys. */
    public CompletableFuture<Long> checkRead(String prefix, Duration timeout) {
        return client.kv()
                .async()
                .withTimeout(timeout)
                .get(Get.prefix(prefix).countOnly())
                .thenApply(found -> found.count())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        toDiscoveryException(failure, "read the prefix " + prefix, prefix, false)));
    }

    /** Checks whether this key can be written and read. Nothing is written, because the put is never reached. */
    public CompletableFuture<Void> checkWrite(String key, Duration timeout) {
        AsyncKv kv = client.kv().async().withTimeout(timeout);
        // The write comes first, because a denied read would recommend a permission that allows only reading.
        return kv.commit(Txn.of().otherwise(Put.of(key, "")))
                .thenCompose(writable -> kv.get(Get.key(key)))
                .<Void>thenApply(result -> null)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        toDiscoveryException(failure, "read and write the key " + key, key, true)));
    }

    /** Completes with false if the members report that no client watches a range with this key. Never fails. */
    public CompletableFuture<Boolean> isWatched(String key, Duration timeout) {
        ClusterChannel channel = client.rpc().channel();
        if (!channel.mayUseExtensions() || timeout.isZero()) {
            return CompletableFuture.completedFuture(true);
        }
        IsWatchedRequest request = IsWatchedRequest.newBuilder()
                .setKey(InternalClients.namespace(client)
                        .addPrefix(Bytes.fromUtf8(key))
                        .toByteString())
                .build();
        return channel.call(RpcRequest.of(ConsumersGrpc.getIsWatchedMethod(), request, timeout))
                .handle((response, failure) -> failure != null || response.getWatched());
    }

    private DiscoveryException toDiscoveryException(Throwable failure, String action, String key, boolean writes) {
        Throwable cause = CompletionCause.of(failure);
        Status.Code code = cause instanceof CallFailedException call ? call.code() : Status.Code.UNKNOWN;
        if (code == Status.Code.PERMISSION_DENIED) {
            // The IDs of instances change, so the advice is for all of them.
            String remedy = client.application()
                    .map(name -> ApplicationRole.remedy(name, KeyRange.single(Bytes.fromUtf8(key)), writes))
                    .orElse("to grant the permission, run: etcdctl role grant-permission "
                            + (writes
                                    ? "ROLE readwrite " + key.replaceFirst("(.*/instances/).+", "$1 --prefix")
                                    : "--prefix ROLE read " + key));
            String user = client.user().map(name -> "the user " + name).orElse("the user of this client");
            return failure(
                    Reason.PERMISSION_DENIED,
                    "denies " + user + " permission to " + action,
                    cause,
                    String.valueOf(cause.getMessage()).contains("pharos apps add ") ? "" : "; " + remedy);
        }
        if (code == Status.Code.RESOURCE_EXHAUSTED) {
            return failure(Reason.REGISTRY_UNREACHABLE, "has reached a quota or limit and cannot " + action, cause, "");
        }
        return LOGIN_FAILURES.contains(code)
                ? failure(Reason.PERMISSION_DENIED, "cannot authenticate this client", cause, "")
                : failure(Reason.REGISTRY_UNREACHABLE, "cannot be reached", cause, "");
    }

    private DiscoveryException failure(Reason reason, String description, Throwable cause, String advice) {
        String message = "the registry at " + endpoints() + " " + description + ": " + cause.getMessage() + advice;
        return new DiscoveryException(reason, message, cause);
    }

    /** Returns the endpoints of the registry, for messages. */
    public String endpoints() {
        return client.endpoints().stream().map(Endpoint::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return "RegistryAccess to " + endpoints();
    }
}
