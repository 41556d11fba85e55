package dev.pharos.server.process;

import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatchListener;
import dev.pharos.kvstore.operations.QueueClaims;
import dev.pharos.kvstore.operations.TurnWaits;
import dev.pharos.kvstore.watch.WatchHub;
import java.util.concurrent.Executor;

/** The calls that wait for a change of the store: watches, contenders for locks, and consumers of queues. */
public record WaitingCalls(WatchHub hub, TurnWaits turns, QueueClaims claims) implements ChangeBatchListener {
    public WaitingCalls(WatchHub hub, Executor background) {
        this(hub, new TurnWaits(background), new QueueClaims());
    }

    @Override
    public void published(ChangeBatch batch) {
        turns.published(batch);
        claims.published(batch);
        hub.published(batch);
    }

    @Override
    public void restored(long revision) {
        turns.restored(revision);
        hub.restored(revision);
    }
}
