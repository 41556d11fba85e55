package dev.pharos.kvstore.apply;

import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import java.util.function.BiConsumer;

/** Receives what was applied and how long it took, for metrics. Called on the apply thread; must not block. */
public interface ApplyListener {
    ApplyListener NONE = new ApplyListener() {};

    /** Returns a listener that also passes each applied command to an observer. */
    default ApplyListener andThen(BiConsumer<InternalRaftRequest, AppliedResult> observer) {
        ApplyListener first = this;
        return new ApplyListener() {
            @Override
            public void applied(InternalRaftRequest request, AppliedResult appliedResult, long nanos) {
                first.applied(request, appliedResult, nanos);
                observer.accept(request, appliedResult);
            }

            @Override
            public void batchWritten(long nanos) {
                first.batchWritten(nanos);
            }

            @Override
            public void flushed(long nanos) {
                first.flushed(nanos);
            }
        };
    }

    /** A command was applied. */
    default void applied(InternalRaftRequest request, AppliedResult appliedResult, long nanos) {}

    /** The changes of a batch were written to the store. */
    default void batchWritten(long nanos) {}

    /** The applied state was flushed to disk, so that the log can be compacted. Called on the snapshot thread. */
    default void flushed(long nanos) {}
}
