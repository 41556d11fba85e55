package dev.pharos.recipes.internal.retry;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.value.Bytes;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A unique value that is written together with a transaction, so that the transaction can be recognised later.
 *
 * @param value unique to this transaction
 * @param sinceRevision a revision of the store before the transaction
 */
record IdempotencyToken(Bytes key, Bytes value, long sinceRevision) {
    /** The first digit selects one of sixteen keys, so that a search doesn't read the tokens of all writers. */
    static IdempotencyToken create(long revision) {
        String number = UUID.randomUUID().toString();
        return new IdempotencyToken(
                Bytes.fromUtf8(RetryingCommitter.SHARED_PREFIX + number.charAt(0)), Bytes.fromUtf8(number), revision);
    }

    Put put() {
        return Put.of(key, value);
    }

    /** Returns the revision at which the transaction was applied; empty if it hasn't been applied by now. */
    CompletableFuture<Optional<Long>> findRevision(Client client) {
        return client.kv().async().get(Get.key(key)).thenCompose(response -> {
            Optional<KeyValue> latest = response.first().filter(pair -> pair.modRevision() > sinceRevision);
            if (latest.isEmpty() || latest.get().value().equals(value)) {
                return CompletableFuture.completedFuture(latest.map(KeyValue::modRevision));
            }
            return TokenHistorySearch.search(this, latest.get().modRevision(), client);
        });
    }
}
