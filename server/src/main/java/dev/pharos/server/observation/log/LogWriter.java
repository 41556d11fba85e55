package dev.pharos.server.observation.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** The thread of a log, which writes all queued lines to every sink, in batches. */
final class LogWriter {
    private static final int BATCH_BYTES = 64 << 10;

    private final LogLineQueue queue;
    private final List<LogSink> sinks;
    private final LongFunction<String> droppedLine;
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream(BATCH_BYTES);

    LogWriter(LogLineQueue queue, List<LogSink> sinks, LongFunction<String> droppedLine) {
        this.queue = queue;
        this.sinks = sinks;
        this.droppedLine = droppedLine;
    }

    void start(String threadName) {
        Thread thread = new Thread(this::run, threadName);
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        List<String> lines = new ArrayList<>();
        try {
            while (queue.take(lines)) {
                lines.forEach(this::append);
                lines.clear();
                writeBuffer();
                reportDropped();
            }
        } catch (InterruptedException e) {
            // Nothing in the server interrupts this thread. If something does, logging ends.
            Thread.currentThread().interrupt();
        }
        sinks.forEach(LogWriter::closeQuietly);
    }

    private void append(String line) {
        buffer.writeBytes(line.getBytes(StandardCharsets.UTF_8));
        buffer.write('\n');
        if (buffer.size() >= BATCH_BYTES) {
            writeBuffer();
        }
    }

    private void reportDropped() {
        long dropped = queue.takeDropped();
        if (dropped > 0) {
            append(droppedLine.apply(dropped));
            writeBuffer();
        }
    }

    private void writeBuffer() {
        byte[] bytes = buffer.toByteArray();
        buffer.reset();
        for (LogSink sink : sinks) {
            try {
                sink.write(bytes, bytes.length);
            } catch (IOException e) {
                // A closed pipe or a full disk must not stop the server, and the error can't be logged.
            }
        }
    }

    private static void closeQuietly(LogSink sink) {
        try {
            sink.close();
        } catch (IOException e) {
            // All data was already written, so nothing is lost.
        }
    }
}
