package dev.pharos.raft.node;

import dev.pharos.raft.core.RaftStatus;
import dev.pharos.raft.error.RaftException;
import java.util.concurrent.CompletableFuture;

/** An input for the raft loop of a member. */
interface LoopInput {
    void into(RaftLoop loop);

    /** Called if the loop ended before it processed this input. */
    default void abandoned(RaftException reason) {}

    /** A request for the leader's view of the other members. */
    record Peers(CompletableFuture<RaftStatus.Peers> future) implements LoopInput {
        @Override
        public void into(RaftLoop loop) {
            future.complete(loop.core().peers());
        }

        @Override
        public void abandoned(RaftException reason) {
            future.completeExceptionally(reason);
        }
    }

    /** A request for a linearizable read. */
    record Read(CompletableFuture<Long> future) implements LoopInput {
        @Override
        public void into(RaftLoop loop) {
            loop.read(future);
        }

        @Override
        public void abandoned(RaftException reason) {
            future.completeExceptionally(reason);
        }
    }
}
