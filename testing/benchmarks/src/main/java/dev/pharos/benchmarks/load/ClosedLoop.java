package dev.pharos.benchmarks.load;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A closed-loop load generator: keeps a number of requests outstanding, and each response triggers the next request. It
 * measures the throughput of a server. Its latencies look too good, because a slow server gets fewer requests; for
 * latencies, use {@link OpenLoop}.
 */
public final class ClosedLoop {
    private static final long GRACE_SECONDS = 120;

    private final Connections connections;
    private final Traffic traffic;
    private final LoadLength length;
    private final ResultCollector collector = new ResultCollector();
    private final AtomicLong next = new AtomicLong();
    private final long begun = System.nanoTime();
    private final CountDownLatch slots;

    private ClosedLoop(Connections connections, Traffic traffic, int outstanding, LoadLength length) {
        this.connections = connections;
        this.traffic = traffic;
        this.length = length;
        this.slots = new CountDownLatch(outstanding);
    }

    public static LoadResult run(Connections connections, Traffic traffic, int outstanding, LoadLength length)
            throws InterruptedException {
        ClosedLoop loop = new ClosedLoop(connections, traffic, outstanding, length);
        for (int i = 0; i < outstanding; i++) {
            loop.new Slot(i).send();
        }
        if (!loop.slots.await(length.atMost().toSeconds() + GRACE_SECONDS, TimeUnit.SECONDS)) {
            throw new LoadException("answers are missing: " + loop.slots.getCount() + " requests hang", null);
        }
        return loop.collector.result();
    }

    private boolean isOver(long number) {
        return number >= length.requests()
                || System.nanoTime() - begun >= length.atMost().toNanos()
                || collector.isHopeless();
    }

    /** Sends one request after the other. After the first one, it runs on the event loop. */
    private final class Slot extends ClientCall.Listener<byte[]> {
        private final int place;
        private long sent;

        Slot(int place) {
            this.place = place;
        }

        void send() {
            long number = next.getAndIncrement();
            if (isOver(number)) {
                slots.countDown();
                return;
            }
            byte[] request = traffic.requests().apply(number);
            ClientCall<byte[], byte[]> call = connections.call(place, traffic.method());
            sent = System.nanoTime();
            call.start(this, new Metadata());
            call.request(2);
            call.sendMessage(request);
            call.halfClose();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
                collector.answered(sent);
            } else {
                collector.failed(status);
            }
            send();
        }
    }
}
