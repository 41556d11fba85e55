package dev.pharos.server.cluster.peer;

import dev.pharos.server.cluster.peer.connection.PeerListener;
import dev.pharos.server.cluster.peer.connection.StreamType;
import dev.pharos.testkit.await.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Records events as lines of text. Thread-safe. */
final class RecordingPeerListener implements PeerListener {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    final AtomicLong sentBytes = new AtomicLong();
    final AtomicLong receivedBytes = new AtomicLong();

    void await(String prefix) {
        Await.until(prefix + ", after " + lines, () -> count(prefix) > 0);
    }

    void await(String prefix, int times) {
        Await.until(times + " times " + prefix, () -> count(prefix) >= times);
    }

    int count(String prefix) {
        return (int) lines.stream().filter(line -> line.startsWith(prefix)).count();
    }

    @Override
    public void becameActive(long member) {
        lines.add("active " + member);
    }

    @Override
    public void becameInactive(long member, String reason) {
        lines.add("inactive " + member + " " + reason);
    }

    @Override
    public void streamOpened(long member, StreamType kind) {
        lines.add("opened " + member + " " + kind);
    }

    @Override
    public void streamLost(long member, StreamType kind, String reason) {
        lines.add("lost " + member + " " + kind + " " + reason);
    }

    @Override
    public void rejected(long member, int status, String text) {
        lines.add("refused " + member + " " + status + " " + text);
    }

    @Override
    public void invalidPeerUrl(long member, String reason) {
        lines.add("unusable " + member + " " + reason);
    }

    @Override
    public void sent(long member, long bytes) {
        sentBytes.addAndGet(bytes);
    }

    @Override
    public void received(long member, long bytes) {
        receivedBytes.addAndGet(bytes);
    }

    @Override
    public void sendFailed(long member, String reason) {
        lines.add("send failed " + member + " " + reason);
    }

    @Override
    public void receiveFailed(String from, String reason) {
        lines.add("receive failed " + from + " " + reason);
    }

    @Override
    public void probed(long member, Duration roundTrip, Duration clockDifference) {
        boolean plausible = !roundTrip.isNegative() && clockDifference.abs().compareTo(roundTrip) <= 0;
        lines.add("probed " + member + " " + plausible);
    }

    @Override
    public void probeFailed(long member, String reason) {
        lines.add("probe failed " + member + " " + reason);
    }

    @Override
    public void snapshotSent(long member, long bytes, Duration took) {
        lines.add("snapshot sent " + member);
    }

    @Override
    public void snapshotSendFailed(long member, String reason) {
        lines.add("snapshot not sent " + member + " " + reason);
    }

    @Override
    public void snapshotReceiving(long member) {
        lines.add("arriving " + member);
    }

    @Override
    public void snapshotReceived(long member, long bytes, Duration took) {
        lines.add("snapshot arrived " + member + " " + bytes);
    }

    @Override
    public void snapshotReceiveFailed(long member, String reason) {
        lines.add("snapshot failed " + member + " " + reason);
    }
}
