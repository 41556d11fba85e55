package dev.pharos.server.api.grpc;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.backup.AuthHistory;
import dev.pharos.kvstore.backup.BackupFeed;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.wire.proto.pharospb.BackupsGrpc;
import dev.pharos.wire.proto.pharospb.Changes;
import dev.pharos.wire.proto.pharospb.ChangesRequest;
import dev.pharos.wire.proto.pharospb.RevisionTime;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The gRPC service {@code pharospb.Backups}, from which {@code pharos backup} gets the changes between snapshots. */
public final class BackupService extends BackupsGrpc.BackupsImplBase {
    private static final Duration MAX_CLOCK_ERROR = Duration.ofMinutes(10);

    /** Maps revisions to the times at which the store reached them. */
    public interface Times {
        /** Returns times for the revisions after {@code after}, in order. The last is for {@code through}. */
        List<RevisionTime> between(long after, long through, long nowMillis);
    }

    private final MemberContext member;
    private final Supplier<Backend> backend;
    private final Executor readers;
    private final Times times;
    private final AuthHistory accounts;
    private final Consumer<ChangesRequest> onRestorable;
    private final LongConsumer onRead;

    /**
     * Creates the service.
     *
     * @param onRestorable gets each request that says up to which time the caller's backup can be restored
     * @param onRead gets the revision after which a caller has read the changes
     */
    public BackupService(
            MemberContext member,
            Supplier<Backend> backend,
            Executor readers,
            Times times,
            AuthHistory accounts,
            Consumer<ChangesRequest> onRestorable,
            LongConsumer onRead) {
        this.onRead = onRead;
        this.accounts = accounts;
        this.member = member;
        this.backend = backend;
        this.readers = readers;
        this.times = times;
        this.onRestorable = onRestorable;
    }

    @Override
    public void readChanges(ChangesRequest request, StreamObserver<Changes> call) {
        GrpcResponder.send(call, () -> member.reads().confirm().thenApplyAsync(confirmed -> read(request), readers));
    }

    private Changes read(ChangesRequest request) {
        Changes.Builder changes;
        try (BackendSnapshot rows = backend.get().snapshot()) {
            BackupFeed reader =
                    new BackupFeed(rows, member.applied().headerFactory().clusterId(), accounts);
            changes = request.hasAfter() ? reader.readAfter(request.getAfter()) : reader.start();
        }
        onRead.accept(changes.getFrom().getRevision());
        changes.addAllTimes(times.between(
                changes.getFrom().getRevision(), changes.getTo().getRevision(), System.currentTimeMillis()));
        changes.getToBuilder().setMillis(timeOfEnd(changes));
        if (request.getRestorableMillis() > 0 && changes.getDiscontinuity().isEmpty()) {
            onRestorable.accept(request);
        }
        return changes.build();
    }

    /** The clocks of members differ a little, and the times of a backup must not decrease because of that. */
    private static long timeOfEnd(Changes.Builder changes) {
        long now = System.currentTimeMillis();
        long known = changes.getTimesList().stream()
                .mapToLong(RevisionTime::getMillis)
                .max()
                .orElse(0);
        long before = changes.getFrom().getMillis();
        return Math.max(
                changes.getMore() ? Math.max(known, changes.getTo().getMillis()) : now,
                before - now < MAX_CLOCK_ERROR.toMillis() ? before : 0);
    }
}
