package dev.pharos.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.transport.Inbox;
import dev.pharos.testkit.await.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Records received messages. Thread-safe. */
final class RecordingInbox implements Inbox {
    private final BlockingQueue<RaftMessage> messages = new LinkedBlockingQueue<>();
    private final AtomicInteger goneReports = new AtomicInteger();
    private final AtomicInteger losses = new AtomicInteger();

    @Override
    public void receive(RaftMessage message) {
        messages.add(message);
    }

    @Override
    public void unreachable(long member) {
        losses.incrementAndGet();
    }

    @Override
    public void gone(long member) {
        goneReports.incrementAndGet();
    }

    int goneReports() {
        return goneReports.get();
    }

    int losses() {
        return losses.get();
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    RaftMessage next() {
        try {
            RaftMessage message = messages.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(message).as("a message comes").isNotNull();
            return message;
        } catch (InterruptedException hurried) {
            throw new AssertionError(hurried);
        }
    }

    List<RaftMessage> next(int count) {
        List<RaftMessage> next = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            next.add(next());
        }
        return next;
    }
}
