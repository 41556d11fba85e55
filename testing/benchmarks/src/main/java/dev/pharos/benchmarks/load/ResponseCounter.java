package dev.pharos.benchmarks.load;

import io.grpc.Status;
import java.util.function.Consumer;

/**
 * Counts the messages of one response and measures their latencies, until the expected number has arrived. Owned by the
 * thread of the {@link TcpClientLoop}.
 */
final class ResponseCounter implements Consumer<Boolean> {
    private final ResultCollector collector;
    private final Pending pending;
    private final Runnable afterFirst;
    private final int wanted;
    private int missing;
    private long due;

    ResponseCounter(ResultCollector collector, Pending pending, Runnable afterFirst, int messages, long due) {
        this.collector = collector;
        this.pending = pending;
        this.afterFirst = afterFirst;
        this.wanted = messages;
        this.missing = messages;
        this.due = due;
        pending.begin();
    }

    /** Receives true for a message, or false for the end of the response. */
    @Override
    public void accept(Boolean isMessage) {
        if (missing == 0) {
            return;
        }
        if (!isMessage) {
            missing = 0;
            collector.failed(Status.UNKNOWN.withDescription("it ended without an answer"));
            pending.end();
            return;
        }
        collector.answered(due);
        due = System.nanoTime();
        if (missing == wanted) {
            afterFirst.run();
        }
        missing--;
        if (missing == 0) {
            pending.end();
        }
    }
}
