package dev.pharos.recipes.election;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.recipes.session.Session;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Campaigns in the background, and calls a listener when elected. The leadership ends when the listener returns. This
 * class works like Apache Curator's recipe of the same name. For a leadership that lasts until it is closed, use a
 * {@link LeaderLatch}.
 *
 * <pre>{@code
 * Election election = Election.of(session, "app/leader");
 * try (LeaderSelector selector = LeaderSelector.of(election, "10.0.0.7:80", leadership -> planUntilInterrupted())) {
 *     selector.autoRequeue();
 *     selector.start();
 *     serve();
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> The next candidate is elected after the listener has returned. If the leadership is lost, the
 * listener's thread is interrupted before another candidate can become the leader. The listener has 1/100 of the TTL,
 * plus the safety margin of the election, to stop.
 *
 * <p><b>Limits.</b> In a paused process, the listener is interrupted late, and may continue for a moment while another
 * process is the leader. The same can happen if the lease is revoked or the key is deleted manually. Therefore, protect
 * writes with {@link Leadership#guard}. With a session from {@link Session#open}, the selector ends when the first
 * lease is lost.
 *
 * <p>This class is thread-safe.
 */
public final class LeaderSelector implements AutoCloseable {
    private final LeaderSelectorListener listener;
    private final BackgroundCampaign campaign;
    private volatile boolean autoRequeue;

    @GuardedBy("this")
    private boolean started;

    @GuardedBy("this")
    private boolean closed;

    /** The current call of the listener. */
    @GuardedBy("this")
    private @Nullable ListenerCall listenerCall;

    private LeaderSelector(Election election, String id, LeaderSelectorListener listener) {
        this.listener = listener;
        this.campaign = new BackgroundCampaign(election, id, this::lead, () -> autoRequeue);
    }

    /**
     * Creates a selector. Call {@link #start} to begin campaigning.
     *
     * @param id the value that this candidate publishes, such as its address
     */
    public static LeaderSelector of(Election election, String id, LeaderSelectorListener listener) {
        return new LeaderSelector(election, id, listener);
    }

    /** Makes the selector campaign again after each leadership. By default, it does so only on {@link #requeue}. */
    public void autoRequeue() {
        autoRequeue = true;
    }

    /**
     * Starts to campaign, without waiting.
     *
     * @throws IllegalStateException if the selector was started or closed before
     */
    public void start() {
        synchronized (this) {
            if (started) {
                throw new IllegalStateException(this + " is already started; to campaign again, call requeue");
            }
            started = true;
        }
        campaign.start();
    }

    /**
     * Campaigns again after a leadership, behind all other candidates.
     *
     * @return false if the selector is already campaigning or leading, in which case the call has no effect
     * @throws IllegalStateException if the selector wasn't started, or is closed
     */
    public boolean requeue() {
        synchronized (this) {
            if (!started) {
                throw new IllegalStateException(this + " is not started; call start before requeue");
            }
        }
        return campaign.start();
    }

    /** Returns the value that this candidate publishes. */
    public String getId() {
        return campaign.id();
    }

    /** Reads the current leader from the cluster. The result is empty if there is no candidate. */
    public Optional<Candidate> getLeader() {
        return campaign.election().leader();
    }

    /** Asks the cluster for all candidates, the leader first. */
    public List<Candidate> getParticipants() {
        return campaign.election().candidates();
    }

    /** Returns whether this selector is known to be the leader. */
    public synchronized boolean hasLeadership() {
        return listenerCall != null && listenerCall.leadership.isHeld();
    }

    /** Interrupts the listener if it is running. The leadership ends when it returns. */
    public synchronized void interruptLeadership() {
        if (listenerCall != null) {
            listenerCall.interrupt();
        }
    }

    private CompletableFuture<Void> lead(Leadership leadership) {
        ListenerCall started = new ListenerCall(leadership);
        synchronized (this) {
            if (closed) {
                return CompletableFuture.completedFuture(null);
            }
            listenerCall = started;
        }
        return started.run();
    }

    private synchronized void onListenerReturned() {
        campaign.startResigning();
        listenerCall = null;
    }

    /**
     * Leaves the election. If this selector is the leader, the listener is interrupted, and the next candidate can lead
     * after the listener has returned. This method waits up to 5 seconds for that, unless it is called on the
     * listener's thread. It is idempotent.
     */
    @Override
    public void close() {
        ListenerCall last;
        synchronized (this) {
            closed = true;
            last = listenerCall;
        }
        campaign.close();
        if (last != null && last.isOnThisThread()) {
            return;
        }
        interruptLeadership();
        campaign.awaitEnd();
    }

    @Override
    public synchronized String toString() {
        String state = listenerCall == null ? "not leader" : "leader";
        return "LeaderSelector[" + campaign + ", " + (closed ? "closed" : state) + "]";
    }

    /** One call of the listener. Thread-safe. */
    private final class ListenerCall {
        private final Leadership leadership;

        @GuardedBy("this")
        private boolean interrupted;

        @GuardedBy("this")
        private @Nullable Thread thread;

        ListenerCall(Leadership leadership) {
            this.leadership = leadership;
        }

        CompletableFuture<Void> run() {
            detach(leadership.lost().thenRun(this::interrupt));
            return CompletableFuture.runAsync(
                            this::callListener, campaign.dispatcher().serialExecutor())
                    .whenComplete((done, failure) -> onListenerReturned());
        }

        private void callListener() {
            if (!begin()) {
                return;
            }
            try {
                listener.takeLeadership(leadership);
            } catch (InterruptedException interruption) {
                // Either the selector interrupted the listener, or the listener stopped itself. Both end the
                // leadership.
                return;
            } catch (Exception failure) {
                throw new CompletionException(failure);
            } finally {
                end();
            }
        }

        private synchronized boolean begin() {
            thread = interrupted || !leadership.isHeld() ? null : Thread.currentThread();
            return thread != null;
        }

        synchronized void interrupt() {
            interrupted = true;
            if (thread != null) {
                thread.interrupt();
            }
        }

        synchronized boolean isOnThisThread() {
            return thread == Thread.currentThread();
        }

        /** Clears an interruption that came too late, so that it doesn't affect the next task of this thread. */
        // The return value of Thread.interrupted doesn't matter; the call clears the flag.
        @SuppressWarnings("ReturnValueIgnored")
        private synchronized void end() {
            thread = null;
            Thread.interrupted();
        }
    }
}
