package dev.pharos.recovery.undo;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.kvstore.backup.UndoPlan;
import dev.pharos.kvstore.backup.UndoPlan.Step;
import dev.pharos.recovery.backup.LiveCluster;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the steps of an undo, in as few transactions as servers accept by default. A key is only written if it is
 * still as the plan saw it. One thread.
 */
public final class UndoWriter {
    public static final int MAX_OPERATIONS = 128;
    private static final long MAX_BYTES = 1 << 20;

    private final Kv kv;
    private final ProgressLine progress;
    private final long total;
    private final List<Step> batch = new ArrayList<>();
    private final Revisions revisions = new Revisions();
    private final List<String> skipped = new ArrayList<>();
    private long batchBytes;
    private long written;

    public UndoWriter(LiveCluster cluster, ProgressLine progress, long total) {
        this.kv = cluster.client().kv().withTimeout(cluster.timeout());
        this.progress = progress;
        this.total = total;
    }

    /** Writes all steps. After a {@link CallFailedException}, one more transaction than reported may have applied. */
    public void write(UndoPlan plan) {
        try {
            plan.forEach(this::add);
            flush();
        } finally {
            progress.clear();
        }
    }

    private void add(Step step) {
        if (step.action().writes()) {
            long bytes = 2L * step.key().size() + step.before().getValue().size();
            if (batch.size() == MAX_OPERATIONS || batchBytes + bytes > MAX_BYTES) {
                flush();
            }
            batch.add(step);
            batchBytes += bytes;
        }
    }

    public Revisions revisions() {
        return revisions;
    }

    /** Returns the keys that changed after the plan was made, and were therefore not written. */
    public List<String> skipped() {
        return skipped;
    }

    public long written() {
        return written;
    }

    private void flush() {
        write(batch);
        batch.clear();
        batchBytes = 0;
        progress.showPercentage("writing", written, total);
    }

    /** Bisects a failed batch to separate the steps that can be written from the conflicting steps. */
    private void write(List<Step> steps) {
        if (steps.isEmpty()) {
            return;
        }
        if (commit(steps)) {
            written += steps.size();
        } else if (steps.size() > 1) {
            write(steps.subList(0, steps.size() / 2));
            write(steps.subList(steps.size() / 2, steps.size()));
        } else {
            skipped.add(steps.get(0).key().toStringUtf8());
        }
    }

    private boolean commit(List<Step> steps) {
        List<Compare> unchanged = new ArrayList<>();
        List<Operation> writes = new ArrayList<>();
        for (Step step : steps) {
            Bytes key = Bytes.fromByteString(step.key());
            unchanged.add(Compare.modRevision(key, Operator.EQUAL, step.now().getModRevision()));
            writes.add(
                    step.action() == UndoPlan.Action.DELETE
                            ? Delete.key(key)
                            : Put.of(key, Bytes.fromByteString(step.before().getValue())));
        }
        try {
            var result = kv.commit(Txn.when(unchanged.toArray(Compare[]::new)).then(writes.toArray(Operation[]::new)));
            if (result.succeeded()) {
                revisions.add(result.revision(), result.revision());
            }
            return result.succeeded();
        } catch (CallFailedException failure) {
            if (steps.size() > 1
                    && (failure.is(EtcdError.TOO_MANY_OPERATIONS) || failure.is(EtcdError.REQUEST_TOO_LARGE))) {
                return false;
            }
            throw failure;
        }
    }
}
