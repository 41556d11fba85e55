package dev.pharos.server.api.v2;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.transport.Inbox;
import dev.pharos.raft.transport.Transport;
import dev.pharos.runtime.text.JsonBuilder;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Measures the appends between this member and the others, for {@code /v2/stats}. Thread-safe. */
public final class V2PeerStatistics {

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MILLI = 1e6;

    private final Instant start = Instant.now();
    private final Traffic sent = new Traffic();
    private final Traffic received = new Traffic();
    private final Map<Long, Follower> followers = new ConcurrentHashMap<>();
    private volatile Supplier<Instant> leaderSince = () -> start;

    /** Sets the source of the time at which the current leader became known. */
    public void setLeaderSince(Supplier<Instant> source) {
        leaderSince = source;
    }

    /** Returns a transport that measures what it passes on. */
    public Transport measuring(Transport network) {
        return new Transport() {
            @Override
            public void send(RaftMessage message) {
                if (message instanceof Append append) {
                    sent.count(append);
                    followers.computeIfAbsent(append.to(), id -> new Follower()).onSent(append);
                }
                network.send(message);
            }

            @Override
            public void sendSnapshot(InstallSnapshot message, SnapshotDelivery delivery) {
                network.sendSnapshot(message, delivery);
            }
        };
    }

    /** Returns an inbox that measures what it passes on. */
    public Inbox measuring(Inbox node) {
        return new Inbox() {
            @Override
            public void receive(RaftMessage message) {
                if (message instanceof Append append) {
                    received.count(append);
                } else if (message instanceof AppendAccepted accepted) {
                    follower(accepted.from()).onAccepted(accepted.index());
                }
                node.receive(message);
            }

            @Override
            public void unreachable(long member) {
                follower(member).onFailed();
                node.unreachable(member);
            }

            @Override
            public void gone(long member) {
                node.gone(member);
            }
        };
    }

    /** Only appends add an entry, because any sender can put an arbitrary ID in a message. */
    private Follower follower(long id) {
        Follower known = followers.get(id);
        return known == null ? new Follower() : known;
    }

    Instant start() {
        return start;
    }

    Instant leaderSince() {
        return leaderSince.get();
    }

    void addTraffic(JsonBuilder json) {
        received.addTo(json, "recv");
        sent.addTo(json, "send");
    }

    JsonBuilder followerJson(long id) {
        return follower(id).toJson();
    }

    /** The appends in one direction: their number, and their rates in the last full second or so. */
    private static final class Traffic {
        @GuardedBy("this")
        private long count;

        @GuardedBy("this")
        private long windowStart = System.nanoTime();

        @GuardedBy("this")
        private long windowCount;

        @GuardedBy("this")
        private long windowBytes;

        @GuardedBy("this")
        private double countRate;

        @GuardedBy("this")
        private double byteRate;

        synchronized void count(Append append) {
            advanceWindow();
            count++;
            windowCount++;
            for (Entry entry : append.entries()) {
                windowBytes += entry.data().size();
            }
        }

        @GuardedBy("this")
        private void advanceWindow() {
            long now = System.nanoTime();
            double seconds = (now - windowStart) / NANOS_PER_SECOND;
            if (seconds >= 1) {
                countRate = windowCount / seconds;
                byteRate = windowBytes / seconds;
                windowStart = now;
                windowCount = 0;
                windowBytes = 0;
            }
        }

        synchronized void addTo(JsonBuilder json, String direction) {
            advanceWindow();
            json.with(direction + "AppendRequestCnt", count);
            if (countRate > 0) {
                json.with(direction + "PkgRate", countRate);
                json.with(direction + "BandwidthRate", byteRate);
            }
        }
    }

    /** Times one append at a time, until the follower confirms that its disk has it. */
    private static final class Follower {
        @GuardedBy("this")
        private long successes;

        @GuardedBy("this")
        private long failures;

        /** The last index of the append that is being timed; 0 if there is none. */
        @GuardedBy("this")
        private long timedIndex;

        @GuardedBy("this")
        private long timedTerm;

        @GuardedBy("this")
        private long sentNanos;

        @GuardedBy("this")
        private long samples;

        @GuardedBy("this")
        private double lastMillis;

        @GuardedBy("this")
        private double minMillis;

        @GuardedBy("this")
        private double maxMillis;

        @GuardedBy("this")
        private double sum;

        @GuardedBy("this")
        private double sumOfSquares;

        synchronized void onSent(Append append) {
            if ((timedIndex == 0 || append.term() != timedTerm)
                    && !append.entries().isEmpty()) {
                timedTerm = append.term();
                timedIndex = append.previous().index() + append.entries().size();
                sentNanos = System.nanoTime();
            }
        }

        synchronized void onAccepted(long index) {
            successes++;
            if (timedIndex != 0 && index >= timedIndex) {
                timedIndex = 0;
                lastMillis = (System.nanoTime() - sentNanos) / NANOS_PER_MILLI;
                minMillis = samples++ == 0 ? lastMillis : Math.min(minMillis, lastMillis);
                maxMillis = Math.max(maxMillis, lastMillis);
                sum += lastMillis;
                sumOfSquares += lastMillis * lastMillis;
            }
        }

        synchronized void onFailed() {
            failures++;
            timedIndex = 0;
        }

        synchronized JsonBuilder toJson() {
            double average = sum / Math.max(1, samples);
            double variance = sumOfSquares / Math.max(1, samples) - average * average;
            JsonBuilder latency = new JsonBuilder()
                    .with("current", lastMillis)
                    .with("average", average)
                    .with("standardDeviation", Math.sqrt(Math.max(0, variance)))
                    .with("minimum", minMillis)
                    .with("maximum", maxMillis);
            return JsonBuilder.object("latency", latency)
                    .with("counts", JsonBuilder.object("fail", failures).with("success", successes));
        }
    }
}
