package dev.pharos.recipes.election;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.recipes.session.Session;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Calls a listener when this program is elected. The leadership ends when the listener returns. It works like Apache
 * Curator's recipe of the same name. For a leadership that lasts until it is closed, use a {@link LeaderLatch}.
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
 * <p><b>Guarantee.</b> The next candidate is elected after the listener has returned. When the leadership is lost, the
 * thread of the listener is interrupted before another candidate can lead; it has a hundredth of the TTL, plus the
 * safety margin of the election, to stop.
 *
 * <p><b>Limits.</b> A program that is paused is interrupted late, and may continue for a moment while another one
 * leads. So guard its writes ({@link Leadership#guard}). The same is true if the lease is revoked or the key deleted by
 * hand. With a session of {@link Session#open}, the selector ends when the first lease is lost.
 *
 * <p>Thread-safe.
 */
public final class LeaderSelector implements AutoCloseable {
    private final LeaderSelectorListener listener;
    private final BackgroundCampaign campaign;
    private volatile boolean autoRequeue;
    private boolean started;
    private boolean closed;

    /** The current call of the listener. */
    private @Nullable ListenerCall listenerCall;

    private LeaderSelector(Election election, String id, LeaderSelectorListener listener) {
        this.listener = listener;
        this.campaign = new BackgroundCampaign(election, id, this::lead, () -> autoRequeue);
    }

    /**
     * Creates a selector. It does nothing before {@link #start}.
     *
     * @param id what others see of this candidate, such as its address
     */
    public static LeaderSelector of(Election election, String id, LeaderSelectorListener listener) {
        return new LeaderSelector(election, id, listener);
    }

    /** Campaigns again after each leadership. Without this, it campaigns once for each {@link #requeue}. */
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
                throw new IllegalStateException("already started; to campaign again, call requeue: " + this);
            }
            started = true;
        }
        campaign.start();
    }

    /**
     * Campaigns again after a leadership, behind all other candidates.
     *
     * @return false if it campaigns or leads already; nothing happens then
     * @throws IllegalStateException if the selector wasn't started, or is closed
     */
    public boolean requeue() {
        synchronized (this) {
            if (!started) {
                throw new IllegalStateException("not started: " + this);
            }
        }
        return campaign.start();
    }

    /** What others see of this candidate. */
    public String getId() {
        return campaign.id();
    }

    /** Asks the cluster for the current leader; empty if there is no candidate. */
    public Optional<Candidate> getLeader() {
        return campaign.election().leader();
    }

    /** Asks the cluster for all candidates, the leader first. */
    public List<Candidate> getParticipants() {
        return campaign.election().candidates();
    }

    /** Whether this program certainly leads. */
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
     * Ends the campaign. If this program leads, the listener is interrupted, and the next candidate can lead when it
     * has returned. Waits for that at most 5 seconds, and not at all on the thread of the listener. Idempotent.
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
        private boolean interrupted;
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
                // The leadership was to end, or the listener ended it; the result is the same.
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
