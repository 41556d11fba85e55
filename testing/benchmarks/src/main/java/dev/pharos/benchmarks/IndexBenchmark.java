package dev.pharos.benchmarks;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEditor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.KeyIndex;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** JMH benchmark of the key index: reads, and edits in batches. The keys are inserted in random order. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 4, time = 2)
@Fork(1)
public class IndexBenchmark {
    private static final int BATCH = 64;
    private static final int SCAN = 1000;
    private static final int KEY_BYTES = 16;
    private static final int PAIR_BYTES = 300;

    /** {@code random}: 16 random bytes. {@code path}: digits after a long common prefix. */
    @Param({"random", "path"})
    String keys = "random";

    @Param({"1000000"})
    int count;

    private final Random random = new Random(42);
    private Bytes[] present = new Bytes[0];
    private KeyIndex index = KeyIndex.EMPTY;
    private IndexEditor editor = KeyIndex.EMPTY.edit();
    private long revision;
    private int next;

    @Setup(Level.Trial)
    public void fill() {
        present = new Bytes[count];
        for (int i = 0; i < count; i++) {
            present[i] = key(i);
        }
        editor = KeyIndex.EMPTY.edit();
        for (Bytes key : present) {
            putAny(key);
            if (revision % BATCH == 0) {
                index = editor.publish();
            }
        }
        index = editor.publish();
    }

    private Bytes key(int number) {
        if (keys.equals("path")) {
            return Bytes.fromUtf8(String.format("/registry/pods/default/%012d", Integer.reverse(number) & 0xffffffffL));
        }
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        return Bytes.wrapUnsafe(bytes);
    }

    /**
     * Keys in the order of insertion. This order is random in the index but not in memory, so cache misses of the keys
     * themselves are not measured.
     */
    private Bytes any() {
        next = next + 1 == present.length ? 0 : next + 1;
        return present[next];
    }

    private void putAny(Bytes key) {
        revision++;
        editor.put(new IndexEntry(key, revision, 0, revision, 1, PAIR_BYTES));
    }

    @Benchmark
    public @Nullable IndexEntry get() {
        return index.get(any());
    }

    @Benchmark
    public long countRange() {
        return index.count(KeyRange.from(any(), any()));
    }

    @Benchmark
    public KeyIndex renewAndPublishPer64() {
        putAny(any());
        return revision % BATCH == 0 ? editor.publish() : index;
    }

    /** Inserts a new key and removes it again, so that the index keeps its size. */
    @Benchmark
    @OperationsPerInvocation(2 * BATCH)
    public KeyIndex addRemoveAndPublishPer64() {
        Bytes[] added = new Bytes[BATCH];
        for (int i = 0; i < BATCH; i++) {
            added[i] = any().successor();
            putAny(added[i]);
        }
        editor.publish();
        for (Bytes key : added) {
            editor.remove(key);
        }
        return editor.publish();
    }

    @Benchmark
    @OperationsPerInvocation(SCAN)
    public long scan1000() {
        IndexCursor cursor = index.cursor(KeyRange.fromKey(any()));
        long sum = 0;
        for (int i = 0; i < SCAN && cursor.next(); i++) {
            sum += cursor.modifiedRevision();
        }
        return sum;
    }

    @Benchmark
    @OperationsPerInvocation(SCAN)
    public long scan1000WithKeys() {
        IndexCursor cursor = index.cursor(KeyRange.fromKey(any()));
        long sum = 0;
        for (int i = 0; i < SCAN && cursor.next(); i++) {
            sum += cursor.key().length() + cursor.version();
        }
        return sum;
    }

    /** The head of a lock's queue, behind the deleted keys of all earlier holders. */
    @Benchmark
    public boolean firstLiveKey(LockQueue queue) {
        return queue.index.cursor(KeyRange.all()).nextLive();
    }

    /** A queue whose keys are all deleted but the last one. */
    @State(Scope.Thread)
    public static class LockQueue {

        @Param({"100", "100000"})
        int deleted;

        KeyIndex index = KeyIndex.EMPTY;

        @Setup(Level.Trial)
        public void fill() {
            IndexEditor editor = KeyIndex.EMPTY.edit();
            for (int i = 0; i <= deleted; i++) {
                Bytes key = Bytes.fromUtf8(String.format("lock/%016x", i));
                editor.put(
                        i < deleted
                                ? IndexEntry.dead(key, i + 1L, 0)
                                : new IndexEntry(key, i + 1L, 0, i + 1L, 1, PAIR_BYTES));
            }
            index = editor.publish();
        }
    }
}
