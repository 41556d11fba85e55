package dev.pharos.cli.etcd.commands;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

/**
 * Writes random keys with a limited number of requests in flight, and measures their latency. One thread starts the
 * writes; their results arrive on threads of the client.
 */
final class LoadGenerator {
    private final RunningCommand command;
    private final Client client;
    private final ByteString prefix;
    private final int keyBytes;
    private final ByteString value;
    private final int inFlight;
    private final Semaphore slots;
    private final SplittableRandom random = new SplittableRandom();

    /** How often each error occurred. */
    @GuardedBy("itself")
    private final Map<String, Integer> errors = new TreeMap<>();

    @GuardedBy("errors")
    private long count;

    @GuardedBy("errors")
    private double slowestSeconds;

    @GuardedBy("errors")
    private double sumSeconds;

    @GuardedBy("errors")
    private double sumOfSquares;

    LoadGenerator(RunningCommand command, Client client, int inFlight, int keyBytes, int valueBytes) {
        this.command = command;
        this.client = client;
        this.prefix = ByteText.byteString(command.arguments().string("prefix"));
        this.keyBytes = keyBytes;
        this.value = ByteString.copyFrom(new byte[valueBytes]);
        this.inFlight = inFlight;
        this.slots = new Semaphore(inFlight);
    }

    /** Starts a write, and blocks while the limit of requests in flight is reached. */
    void write() throws InterruptedException {
        byte[] key = new byte[keyBytes];
        long number = random.nextLong(Long.MAX_VALUE);
        for (int i = 0; i < Long.BYTES; i++) {
            key[i] = (byte) (number >>> (8 * i));
        }
        PutRequest request = PutRequest.newBuilder()
                .setKey(prefix.concat(ByteString.copyFrom(key)))
                .setValue(value)
                .build();
        slots.acquire();
        long start = System.nanoTime();
        whenDone(client.rpc().kv().put(request, command.unlimited()), (done, failure) -> {
            record(System.nanoTime() - start, failure);
            slots.release();
        });
    }

    private void record(long nanos, Throwable failure) {
        synchronized (errors) {
            if (failure != null) {
                String text =
                        failure instanceof CallFailedException call ? ErrorText.of(call) : String.valueOf(failure);
                errors.merge(text, 1, Integer::sum);
                return;
            }
            double seconds = nanos / 1e9;
            count++;
            slowestSeconds = Math.max(slowestSeconds, seconds);
            sumSeconds += seconds;
            sumOfSquares += seconds * seconds;
        }
    }

    /**
     * Waits for the writes in flight and returns the statistics of all writes.
     *
     * @param startNanos when the first write started; the throughput is computed from then until this call
     */
    LoadStatistics finish(long startNanos) throws InterruptedException {
        double elapsedSeconds = Math.max(1e-9, (System.nanoTime() - startNanos) / 1e9);
        slots.acquire(inFlight);
        synchronized (errors) {
            double mean = count == 0 ? 0 : sumSeconds / count;
            double variance = count == 0 ? 0 : Math.max(0, sumOfSquares / count - mean * mean);
            return new LoadStatistics(count / elapsedSeconds, slowestSeconds, Math.sqrt(variance), Map.copyOf(errors));
        }
    }

    /** Throughput, latency and errors of all writes. */
    record LoadStatistics(
            double writesPerSecond, double slowestSeconds, double deviationSeconds, Map<String, Integer> errors) {
        /** Prints the errors, if any, and returns whether there were any. */
        boolean printErrors(OutputBuffer out) {
            if (errors.isEmpty()) {
                return false;
            }
            out.line("FAIL: too many errors");
            errors.forEach((error, times) -> out.line("FAIL: ERROR(" + error + ") -> " + times));
            return true;
        }
    }
}
