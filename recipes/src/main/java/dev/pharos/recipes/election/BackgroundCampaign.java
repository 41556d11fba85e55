package dev.pharos.recipes.election;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Futures;
import dev.pharos.recipes.internal.contention.WaitLimit;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.recipes.session.SessionLostException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Campaigns in an election in the background, and again after each leadership if requested.
 *
 * <pre>
 *   idle --start--&gt; campaigns --elected--&gt; leads --work done, resigned--&gt; idle, or campaigns
 * </pre>
 *
 * <p>Thread-safe.
 */
final class BackgroundCampaign {
    private static final System.Logger LOG = System.getLogger(BackgroundCampaign.class.getName());
    private static final int CLOSE_TIMEOUT_SECONDS = 5;

    private final Election election;
    private final String id;
    private final Function<Leadership, CompletableFuture<Void>> work;
    private final BooleanSupplier again;

    private final BackgroundTasks.Task task;

    /** The backoff after failures of the leader's work. Only the current campaign uses it. */
    private final RetryBackoff backoff = new RetryBackoff(Duration.ofSeconds(10));

    /** Completes when this object is closed and no longer leads; fails when the session has ended. */
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    /** The current campaign, or the next one. The caller that succeeds in cancelling it completes {@link #end}. */
    @GuardedBy("this")
    private CompletableFuture<Leadership> campaign = new CompletableFuture<>();

    @GuardedBy("this")
    private boolean active;

    /** Whether the leader's work is done, and it is about to resign. */
    @GuardedBy("this")
    private boolean resigning;

    /** Whether another campaign was requested while the leader was about to resign. */
    @GuardedBy("this")
    private boolean restart;

    @GuardedBy("this")
    private boolean closing;

    /**
     * Does nothing before {@link #start}.
     *
     * @param work uses a leadership; the next candidate can lead when the future is done
     * @param again whether to campaign again after a leadership
     */
    BackgroundCampaign(
            Election election, String id, Function<Leadership, CompletableFuture<Void>> work, BooleanSupplier again) {
        this.election = election;
        this.id = id;
        this.work = work;
        this.again = again;
        this.task = InternalClients.background(election.session().client()).newTask(() -> "the campaign in " + this);
        whenDone(end, (done, failure) -> task.close());
    }

    /** Starts to campaign. Returns false if it campaigns or leads already. */
    boolean start() {
        synchronized (this) {
            if (closing) {
                throw new IllegalStateException("cannot campaign after close: " + this);
            }
            if (active) {
                boolean isAccepted = resigning && !restart;
                restart |= resigning;
                return isAccepted;
            }
            active = true;
        }
        campaign();
        return true;
    }

    /**
     * The work of the current leadership is done: a {@link #start} from now on campaigns again, after the resignation.
     */
    synchronized void startResigning() {
        resigning = true;
    }

    private void campaign() {
        CompletableFuture<Leadership> started;
        synchronized (this) {
            if (closing) {
                end.complete(null);
                return;
            }
            started = election.campaignAsync(id, WaitLimit.none().onEntered(task::succeeded));
            campaign = started;
        }
        whenDone(started, (leadership, failure) -> {
            if (failure == null) {
                lead(leadership);
            } else if (failure instanceof SessionLostException) {
                LOG.log(Level.WARNING, this + " has stopped campaigning: " + failure.getMessage());
                end.completeExceptionally(failure);
            } else if (isClosing()) {
                end.complete(null);
            } else {
                campaignAfter(task.retryAfter(failure));
            }
        });
    }

    private void lead(Leadership leadership) {
        CompletableFuture<Void> workDone = work.apply(leadership);
        whenDone(
                workDone.exceptionally(reportedBelow -> null)
                        .thenCompose(done -> leadership.resignAsync())
                        .thenCompose(resigned -> workDone),
                (done, failure) -> afterLeadership(failure));
    }

    private void afterLeadership(@Nullable Throwable failure) {
        boolean campaigns;
        synchronized (this) {
            active = !closing && (restart || again.getAsBoolean());
            campaigns = active;
            resigning = false;
            restart = false;
        }
        if (failure != null) {
            LOG.log(Level.WARNING, this + ": the leader's task failed", failure);
        }
        if (isClosing()) {
            end.complete(null);
        } else if (campaigns && failure != null) {
            campaignAfter(backoff.afterFailure());
        } else if (campaigns) {
            backoff.reset();
            campaign();
        }
    }

    private synchronized boolean isClosing() {
        return closing;
    }

    private synchronized void campaignAfter(CompletableFuture<Void> delay) {
        campaign = new CompletableFuture<>();
        detach(delay.thenRunAsync(this::campaign, dispatcher().serialExecutor()));
    }

    CallbackDispatcher dispatcher() {
        return InternalClients.dispatcher(election.session().client());
    }

    CompletableFuture<Void> whenEnded() {
        return end.copy();
    }

    Election election() {
        return election;
    }

    String id() {
        return id;
    }

    /** Ends the campaign, or the leadership after its current work. Idempotent. */
    void close() {
        CompletableFuture<Leadership> last;
        boolean isIdle;
        synchronized (this) {
            closing = true;
            isIdle = !active;
            last = campaign;
        }
        if (isIdle || last.cancel(false)) {
            end.complete(null);
        }
    }

    /**
     * Waits until the next candidate can lead, for at most 5 seconds; after that the resignation continues in the
     * background.
     */
    void awaitEnd() {
        Futures.await(whenEnded()
                .exceptionally(lost -> null)
                .completeOnTimeout(null, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    @Override
    public String toString() {
        return election + " as candidate " + id;
    }
}
