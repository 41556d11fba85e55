package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Compare;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Prevents starvation by giving a turn to an optimistic update that conflicts repeatedly (ADR 44). One step is under
 * way at a time.
 *
 * <p>Each key has a queue of turns, which is normally empty. A write of these recipes has the
 * {@linkplain #conditions condition} that the queue is empty. An update that has conflicted several times enters the
 * queues of its keys, so all other updates fail from then on, and queue behind it.
 *
 * <p>A turn only decides who wins. The update keeps its own conditions, so it stays correct if the turn is lost, cannot
 * be taken, or is ignored by another client.
 */
public final class FairTurn {
    /**
     * A turn costs four writes, and makes others fail. With their delays, these attempts take about a tenth of a
     * second. That is long enough for a queue of turns to empty, so that not every update ends up in it.
     */
    public static final int ATTEMPTS_WITHOUT_TURN = 10;

    /** How long a process that crashes during its turn blocks other updates. */
    private static final Duration TTL = Duration.ofSeconds(5);

    /** After this time, an update continues as if it had its turn. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Client client;

    /** All updates enter queues in this order, so they cannot deadlock. */
    private final SortedSet<String> queues = new TreeSet<>();

    /** An interrupted update ends its turn while it is still entering a queue. */
    private final List<QueuePosition> positions = new CopyOnWriteArrayList<>();

    private @Nullable Session session;

    public FairTurn(Client client) {
        this.client = client;
    }

    /** Returns the prefix of the queue for a key. Keys whose checksums collide merely share their turns. */
    public Bytes prefixOf(Bytes key) {
        return Bytes.fromUtf8(queueOf(key) + "/");
    }

    private String queueOf(Bytes key) {
        CRC32 checksum = new CRC32();
        checksum.update(key.toByteString().asReadOnlyByteBuffer());
        return WriteFence.ownerOf(client).turnPrefix(key) + Long.toHexString(checksum.getValue());
    }

    /** Returns the conditions for a write of these keys: no other update has the turn or waits for it. */
    public Compare[] conditions(Collection<Bytes> keys) {
        return keys.stream()
                .filter(key -> !queues.contains(queueOf(key)))
                .map(this::prefixOf)
                .map(prefix -> Compare.absent(prefix).forAll(KeyRange.prefix(prefix)))
                .toArray(Compare[]::new);
    }

    /**
     * Waits for the turn of these keys, in addition to earlier ones, unless the update still has it. Never fails, and
     * completes on a callback thread.
     */
    public CompletableFuture<Void> take(Collection<Bytes> keys) {
        boolean isLost =
                positions.stream().anyMatch(position -> position.remaining().isZero());
        if (!queues.addAll(keys.stream().map(this::queueOf).toList()) && !isLost) {
            return CompletableFuture.completedFuture(null);
        }
        Session own = session == null ? Session.openRecovering(client, TTL) : session;
        session = own;
        long deadline = System.nanoTime() + MAX_WAIT.toNanos();
        // If the user's lease quota is exhausted, the update continues without a turn.
        CompletableFuture<?> taken = leaveQueues().thenCompose(left -> own.tryLeaseAsync());
        for (String queue : queues) {
            taken = taken.thenCompose(earlier -> ContenderQueue.of(own, queue)
                    .enter("")
                    .orTimeout(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .thenAccept(positions::add));
        }
        return InternalClients.dispatcher(client).dispatch(taken.<Void>handle((done, withoutTurn) -> null));
    }

    /** Ends the turn, if there is one. Never fails. */
    public CompletableFuture<Void> end() {
        Session own = session;
        if (own == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> left = leaveQueues();
        detach(left.thenRunAsync(own::close, InternalClients.dispatcher(client).serialExecutor()));
        return InternalClients.dispatcher(client).dispatch(left);
    }

    private CompletableFuture<Void> leaveQueues() {
        CompletableFuture<?>[] releases =
                positions.stream().map(QueuePosition::release).toArray(CompletableFuture[]::new);
        positions.clear();
        return CompletableFuture.allOf(releases).completeOnTimeout(null, TTL.toNanos(), TimeUnit.NANOSECONDS);
    }
}
