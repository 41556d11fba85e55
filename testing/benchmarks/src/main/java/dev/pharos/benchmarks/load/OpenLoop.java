package dev.pharos.benchmarks.load;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * An open-loop load generator: sends requests at planned times, however slow the server is. Latencies are measured from
 * the planned time, so a pause of the server or the generator affects every request that was due in it.
 */
public final class OpenLoop {
    /** Limits the memory. A server that is so far behind can't handle the rate. */
    private static final int MAX_OUTSTANDING = 50_000;

    private static final long GRACE_SECONDS = 60;

    private final Connections connections;
    private final Traffic traffic;
    private final ResultCollector collector = new ResultCollector();
    private final Semaphore outstanding = new Semaphore(MAX_OUTSTANDING);

    private OpenLoop(Connections connections, Traffic traffic) {
        this.connections = connections;
        this.traffic = traffic;
    }

    /** Sends {@code perSecond} requests per second until the amount is reached. The caller's thread does the timing. */
    public static LoadResult run(Connections connections, Traffic traffic, double perSecond, LoadLength length)
            throws InterruptedException {
        OpenLoop loop = new OpenLoop(connections, traffic);
        long begun = System.nanoTime();
        for (long number = 0; number < length.requests(); number++) {
            long due = (long) (number * 1e9 / perSecond);
            if (due >= length.atMost().toNanos() || loop.collector.isHopeless()) {
                break;
            }
            waitUntil(begun + due);
            loop.send(number, begun + due);
        }
        LoadResult sent = loop.collector.result();
        if (!loop.outstanding.tryAcquire(MAX_OUTSTANDING, GRACE_SECONDS, TimeUnit.SECONDS)) {
            loop.collector.failed(Status.DEADLINE_EXCEEDED.withDescription("no answer after the end of the load"));
        }
        LoadResult all = loop.collector.result();
        return new LoadResult(all.answers(), all.failures(), all.firstFailure(), sent.nanos(), all.latencies());
    }

    private static void waitUntil(long due) {
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private void send(long number, long due) {
        if (!outstanding.tryAcquire()) {
            collector.failed(Status.RESOURCE_EXHAUSTED.withDescription(MAX_OUTSTANDING + " requests unanswered"));
            return;
        }
        ClientCall<byte[], byte[]> call = connections.call((int) (number % connections.count()), traffic.method());
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) {
                            collector.answered(due);
                        } else {
                            collector.failed(status);
                        }
                        outstanding.release();
                    }
                },
                new Metadata());
        call.request(2);
        call.sendMessage(traffic.requests().apply(number));
        call.halfClose();
    }
}
