package dev.pharos.benchmarks.load;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A load of open streams with one outstanding message each, like those of clients that keep a lease alive. */
public final class StreamLoop {
    private static final long GRACE_SECONDS = 60;

    private final Traffic traffic;
    private final LoadLength length;
    private final ResultCollector collector = new ResultCollector();
    private final AtomicLong next = new AtomicLong();
    private final long begun = System.nanoTime();
    private final CountDownLatch open;

    private StreamLoop(Traffic traffic, int streams, LoadLength length) {
        this.traffic = traffic;
        this.length = length;
        this.open = new CountDownLatch(streams);
    }

    public static LoadResult run(Connections connections, Traffic traffic, int streams, LoadLength length)
            throws InterruptedException {
        StreamLoop loop = new StreamLoop(traffic, streams, length);
        for (int i = 0; i < streams; i++) {
            ClientCall<byte[], byte[]> call = connections.call(i, traffic.method());
            Stream stream = loop.new Stream(call);
            call.start(stream, new Metadata());
            call.request(1);
            stream.send();
        }
        if (!loop.open.await(length.atMost().toSeconds() + GRACE_SECONDS, TimeUnit.SECONDS)) {
            throw new LoadException(loop.open.getCount() + " streams hang", null);
        }
        return loop.collector.result();
    }

    /** After the start, it runs on the event loop. */
    private final class Stream extends ClientCall.Listener<byte[]> {
        private final ClientCall<byte[], byte[]> call;
        private long sent;

        Stream(ClientCall<byte[], byte[]> call) {
            this.call = call;
        }

        void send() {
            long number = next.getAndIncrement();
            if (number >= length.requests()
                    || System.nanoTime() - begun >= length.atMost().toNanos()) {
                call.halfClose();
                return;
            }
            sent = System.nanoTime();
            call.sendMessage(traffic.requests().apply(number));
        }

        @Override
        public void onMessage(byte[] message) {
            collector.answered(sent);
            call.request(1);
            send();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
                collector.failed(status);
            }
            open.countDown();
        }
    }
}
