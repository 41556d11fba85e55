package dev.pharos.server.chaos;

import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.DefragmentRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A client that sometimes compacts and defragments the store. It never compacts beyond the revision at which the load
 * began, because the checks need the later history.
 */
final class CompactionClient implements Runnable {
    /**
     * Chooses the revision to compact at. It prefers those of deletes, because their tombstones must survive the
     * compaction.
     *
     * @param deletions the revisions that deleted something, in order
     */
    record Choice(long upTo, List<Long> deletions) {
        long after(long from, SplittableRandom random) {
            List<Long> later =
                    deletions.stream().filter(one -> one > from && one <= upTo).toList();
            return later.isEmpty() || random.nextBoolean()
                    ? random.nextLong(from, upTo) + 1
                    : later.get(random.nextInt(later.size()));
        }
    }

    private final ConnectionSource source;
    private final CompactionRecords records;
    private final RequestCounter counter;
    private final Choice choice;
    private final SplittableRandom random;

    CompactionClient(
            ConnectionSource source,
            CompactionRecords records,
            RequestCounter counter,
            Choice choice,
            SplittableRandom random) {
        this.source = source;
        this.records = records;
        this.counter = counter;
        this.choice = choice;
        this.random = random;
    }

    @Override
    public void run() {
        boolean isServed = true;
        while (isServed && counter.await(counter.done() + 50 + random.nextInt(250))) {
            try {
                act();
            } catch (StatusRuntimeException rejected) {
                counter.rejected(rejected);
                isServed = source.staysOpen(rejected);
            }
        }
    }

    private void act() {
        long from = Math.max(1, records.acknowledged());
        if (from < choice.upTo()) {
            compact(choice.after(from, random));
        }
        if (random.nextBoolean()) {
            var unused = source.connection().maintenance().defragment(DefragmentRequest.getDefaultInstance());
        }
    }

    private void compact(long revision) {
        records.asking(revision);
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(random.nextBoolean())
                .build();
        try {
            var unused = source.connection().kv().compact(request);
            records.acknowledge(revision);
        } catch (StatusRuntimeException rejected) {
            if (rejected.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                throw rejected;
            }
        }
    }
}
