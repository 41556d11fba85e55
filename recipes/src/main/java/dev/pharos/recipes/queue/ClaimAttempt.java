package dev.pharos.recipes.queue;

import com.google.protobuf.ByteString;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.pharospb.ClaimRequest;
import dev.pharos.wire.proto.pharospb.ClaimResponse;
import dev.pharos.wire.proto.pharospb.ItemClaim;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Tries to claim several items in one transaction. For each of them, nested branches have alternatives in case another
 * process has claimed it meanwhile.
 */
final class ClaimAttempt {
    private final QueueContext context;
    private final QueueKeys keys;
    private final KeepAliveLease lease;
    private final WriteFence fence;

    /** The value of the claims, by which they are found if the response is lost. */
    private final String token = QueueKeys.randomToken();

    ClaimAttempt(QueueContext context, KeepAliveLease lease) {
        this.context = context;
        this.keys = context.keys();
        this.lease = lease;
        this.fence = context.newFence();
    }

    /**
     * Claims items. Completes with fewer than wanted if others were faster, and with none if the response was lost;
     * nothing stays claimed then.
     *
     * @param free unclaimed items to choose from
     * @param count the number of items to claim
     * @param choices the number of alternatives for each of them
     */
    CompletableFuture<List<ClaimedItem>> start(List<String> free, int count, int choices) {
        List<List<String>> alternatives = IntStream.range(0, count)
                .mapToObj(first -> IntStream.range(0, choices)
                        .map(choice -> first + choice * count)
                        .filter(index -> index < free.size())
                        .mapToObj(free::get)
                        .toList())
                .toList();
        Operation[] claims = alternatives.stream().map(this::claimOneOf).toArray(Operation[]::new);
        return fence.send(lease.id(), Txn.of(claims))
                .thenApply(result -> claimed(alternatives, result))
                .exceptionallyCompose(failure -> CompletionCause.of(failure) instanceof CallOutcomeUnknownException
                        ? cancel().handle((ignored, cancelFailure) -> List.of())
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * What a server has claimed.
     *
     * @param hasNewItem whether an item arrived while the server waited. If there is neither a new item nor a
     *     claim, the caller must read the queue and call {@link #start}
     */
    record ServerClaims(List<ClaimedItem> claims, boolean hasNewItem) {}

    /** Lets a Pharos server choose the items, or wait for one. After an unknown outcome, call {@link #cancel}. */
    CompletableFuture<ServerClaims> claimOnServer(int count, long waitMillis) {
        ClaimRequest.Builder request = ClaimRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(keys.name()))
                .setCount(count)
                .setLease(lease.id())
                .setToken(ByteString.copyFromUtf8(token))
                .setFirstNotDue(ByteString.copyFromUtf8(QueueKeys.firstNotDue()))
                .setWaitMillis((int) waitMillis);
        return fence.call(
                        lease.id(),
                        revision -> InternalClients.recipeRpc(context.client())
                                .claim(request.setFenceRevision(revision).build()))
                .thenApply(response -> new ServerClaims(claimed(response), response.getAskAgain()));
    }

    private List<ClaimedItem> claimed(ClaimResponse response) {
        List<ClaimedItem> claims = new ArrayList<>();
        for (ItemClaim claim : response.getClaimsList()) {
            Bytes value = Bytes.fromByteString(claim.getValue());
            long revision = response.getHeader().getRevision();
            claims.add(new ClaimedItem(
                    context, lease, claim.getId().toStringUtf8(), value, claim.getAttempts(), revision));
        }
        return claims;
    }

    private Txn claimOneOf(List<String> ids) {
        String id = ids.get(0);
        Txn claim = Txn.when(Compare.exists(keys.itemKey(id)), Compare.absent(keys.claimKey(id)))
                .then(
                        Get.key(keys.itemKey(id)),
                        Put.of(keys.attemptsKey(id), "").withPrevious(),
                        Put.of(keys.claimKey(id), token).withLease(lease.id()));
        return ids.size() == 1 ? claim : claim.otherwise(claimOneOf(ids.subList(1, ids.size())));
    }

    private List<ClaimedItem> claimed(List<List<String>> alternatives, TxnResult result) {
        List<ClaimedItem> claims = new ArrayList<>();
        for (int index = 0; index < alternatives.size(); index++) {
            TxnResult branch = result.txn(index);
            for (String id : alternatives.get(index)) {
                if (branch.succeeded()) {
                    Bytes value = branch.get(0).first().orElseThrow().value();
                    long earlierAttempts =
                            branch.put(1).previous().map(KeyValue::version).orElse(0L);
                    claims.add(new ClaimedItem(context, lease, id, value, earlierAttempts + 1, result.revision()));
                    break;
                }
                if (!branch.results().isEmpty()) {
                    branch = branch.txn(0);
                }
            }
        }
        return claims;
    }

    /**
     * After this, the attempt can't succeed any more. If it has succeeded, that is undone, at the latest by the end of
     * the lease.
     */
    CompletableFuture<?> cancel() {
        return context.release(lease, fence, Txn.of(Get.prefix(keys.claimsPrefix())))
                .thenCompose(retryResult -> {
                    Operation[] releases = retryResult.value().get(0).keyValues().stream()
                            .filter(claim -> claim.value().equals(Bytes.fromUtf8(token)))
                            .map(ClaimAttempt::release)
                            .toArray(Operation[]::new);
                    return context.release(lease, fence, Txn.of(releases));
                });
    }

    private static Txn release(KeyValue claim) {
        return Txn.when(Compare.createRevision(claim.key(), Operator.EQUAL, claim.createRevision()))
                .then(Delete.key(claim.key()));
    }
}
