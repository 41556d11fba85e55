package dev.pharos.server.chaos;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import dev.pharos.server.chaos.ClientOperationResult.Effect;
import dev.pharos.testkit.history.HistoryRecorder;
import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.history.PendingOperation;
import dev.pharos.testkit.linearizability.models.Binding;
import dev.pharos.testkit.linearizability.models.MapInput;
import dev.pharos.testkit.linearizability.models.MapInput.CompareAndSet;
import dev.pharos.testkit.linearizability.models.MapInput.Delete;
import dev.pharos.testkit.linearizability.models.MapInput.Get;
import dev.pharos.testkit.linearizability.models.MapInput.Put;
import dev.pharos.testkit.linearizability.models.MapOutput.Done;
import dev.pharos.testkit.linearizability.models.MapOutput.Observed;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareResult;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareTarget;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client that puts, deletes, compares-and-sets and reads keys until the load ends or no server accepts its requests.
 * It records all operations and their results. Runs on its own thread; call {@link #history} after that has ended.
 */
final class RecordingClient implements Runnable {
    private static final int MAX_OPERATIONS = 500_000;

    /**
     * The mix of a client's operations, in percent; the rest are reads.
     *
     * @param depth the number of concurrent requests
     * @param valueBytes the minimum size of a value
     */
    record Habit(int puts, int swaps, int deletes, int depth, int valueBytes) {}

    private final int id;
    private final ConnectionSource source;
    private final WriteRecords records;
    private final RequestCounter counter;
    private final Habit habit;
    private final Supplier<String> keys;
    private final SplittableRandom random;
    private final HistoryRecorder<MapInput<String, String>, ClientOperationResult> recorder =
            new HistoryRecorder<>(System::nanoTime, MAX_OPERATIONS);
    private final LinkedBlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
    private final Map<String, String> lastSeen = new HashMap<>();
    private int pending;
    private int sequence;
    private boolean isOver;

    RecordingClient(int id, ConnectionSource source, WriteRecords records, RequestCounter counter, Task task) {
        this.id = id;
        this.source = source;
        this.records = records;
        this.counter = counter;
        this.habit = task.habit();
        this.keys = task.keys();
        this.random = task.random();
    }

    /** What a client does, and with which keys. */
    record Task(Habit habit, Supplier<String> keys, SplittableRandom random) {}

    @Override
    public void run() {
        try {
            while (!counter.isOver() && !isOver) {
                while (pending < habit.depth()) {
                    ask();
                }
                answers.take().run();
            }
            while (pending > 0) {
                answers.take().run();
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    OperationHistory<MapInput<String, String>, ClientOperationResult> history() {
        return recorder.history();
    }

    private void ask() {
        String key = keys.get();
        int dice = random.nextInt(100);
        if (dice < habit.puts()) {
            put(key, newValue());
        } else if (dice < habit.puts() + habit.swaps()) {
            swap(key, Optional.ofNullable(lastSeen.get(key)), newValue());
        } else if (dice < habit.puts() + habit.swaps() + habit.deletes()) {
            delete(key);
        } else {
            read(key);
        }
    }

    private String newValue() {
        String value = id + "." + sequence++ + ".";
        return value + "x".repeat(Math.max(0, habit.valueBytes() - value.length()));
    }

    private void put(String key, String value) {
        records.sending(key, value);
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        send(new Put<>(key, value), () -> source.connection().kvLater().put(request), this::answered);
    }

    private ClientOperationResult answered(PutResponse answer) {
        return new ClientOperationResult(new Done<>(), answer.getHeader().getRevision(), Effect.CHANGED);
    }

    private void delete(String key) {
        records.deleting(key);
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setPrevKv(true)
                .build();
        send(new Delete<>(key), () -> source.connection().kvLater().deleteRange(request), this::answered);
    }

    private ClientOperationResult answered(DeleteRangeResponse answer) {
        return new ClientOperationResult(
                observed(answer.getPrevKvsList()),
                answer.getHeader().getRevision(),
                answer.getDeleted() > 0 ? Effect.CHANGED : Effect.ONLY_READ);
    }

    private void read(String key) {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        send(new Get<>(key), () -> source.connection().kvLater().range(request), this::answered);
    }

    private ClientOperationResult answered(RangeResponse answer) {
        return new ClientOperationResult(
                observed(answer.getKvsList()), answer.getHeader().getRevision(), Effect.ONLY_READ);
    }

    private void swap(String key, Optional<String> expected, String update) {
        records.sending(key, update);
        ByteString name = ByteString.copyFromUtf8(key);
        Compare.Builder compare = Compare.newBuilder().setKey(name).setResult(CompareResult.EQUAL);
        expected.ifPresentOrElse(
                value -> compare.setTarget(CompareTarget.VALUE).setValue(ByteString.copyFromUtf8(value)),
                () -> compare.setTarget(CompareTarget.CREATE).setCreateRevision(0));
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(compare)
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(name).setValue(ByteString.copyFromUtf8(update))))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(name)))
                .build();
        send(
                new CompareAndSet<>(key, expected, update),
                () -> source.connection().kvLater().txn(request),
                this::answered);
    }

    private ClientOperationResult answered(TxnResponse answer) {
        long revision = answer.getHeader().getRevision();
        return answer.getSucceeded()
                ? new ClientOperationResult(new Done<>(), revision, Effect.CHANGED)
                : new ClientOperationResult(
                        observed(answer.getResponses(0).getResponseRange().getKvsList()), revision, Effect.ONLY_READ);
    }

    private static Observed<String, String> observed(List<KeyValue> found) {
        return new Observed<>(
                found.stream().findFirst().map(pair -> pair.getValue().toStringUtf8()));
    }

    private <T> void send(
            MapInput<String, String> input,
            Supplier<ListenableFuture<T>> request,
            Function<T, ClientOperationResult> reading) {
        PendingOperation<MapInput<String, String>, ClientOperationResult> operation = recorder.invoke(id, input);
        pending++;
        ListenableFuture<T> answer = request.get();
        answer.addListener(
                () -> answers.add(() -> settle(input, operation, answer, reading)), MoreExecutors.directExecutor());
    }

    private <T> void settle(
            MapInput<String, String> input,
            PendingOperation<MapInput<String, String>, ClientOperationResult> operation,
            ListenableFuture<T> answer,
            Function<T, ClientOperationResult> reading) {
        pending--;
        ClientOperationResult operationResult;
        try {
            operationResult = reading.apply(answer.get());
        } catch (ExecutionException rejected) {
            counter.rejected(rejected);
            giveUp(input, operation);
            isOver |= !source.staysOpen(rejected.getCause());
            return;
        } catch (InterruptedException impossible) {
            throw new AssertionError(impossible);
        }
        operation.completed(operationResult);
        records.told(operationResult.revision());
        remember(input, operationResult);
        counter.oneMore();
    }

    /** A read without a response had no effect. A write without a response may have had one. */
    private static void giveUp(
            MapInput<String, String> input,
            PendingOperation<MapInput<String, String>, ClientOperationResult> operation) {
        if (input instanceof Get) {
            operation.failed();
        } else {
            operation.unknown();
        }
    }

    private void remember(MapInput<String, String> input, ClientOperationResult operationResult) {
        String key = input.keys().iterator().next();
        if (operationResult.changed()) {
            String value = input.installs().flatMap(Binding::value).orElse(null);
            records.acknowledge(key, value, operationResult.revision());
            lastSeen.put(key, value);
        } else if (operationResult.output() instanceof Observed<String, String> found) {
            lastSeen.put(key, found.value().orElse(null));
        }
    }
}
