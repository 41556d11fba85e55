package dev.pharos.agent.sites;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.LeaderSelector;
import dev.pharos.recipes.election.Leadership;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies one prefix of another site into this one. The agents that have such a link elect a leader.
 *
 * <p><b>Guarantee.</b> Whenever its checkpoint is complete, the copy equals what the source had to copy at that
 * revision. An agent that has lost the election writes nothing. Nothing here waits for the source: the link starts,
 * reports why it fails, and keeps trying.
 *
 * <p>While this agent leads, one thread owns the copy and runs one {@link LinkSession} after the other. The
 * {@link Checkpoint} is stored with the copy, so the next leader continues where this one has stopped:
 *
 * <pre>
 *   checkpoint is in the source's history --&gt; follow the changes --failure or reconnect--&gt; next session
 *   otherwise --&gt; compare the states ----------^
 * </pre>
 *
 * <p>The public methods are thread-safe.
 */
public final class ImportLink implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ImportLink.class.getName());

    /** Another agent takes over before the copy counts as stale. */
    private static final Duration SESSION_TTL = Duration.ofSeconds(5);

    private static final Duration MAX_RECONNECT_DELAY = Duration.ofSeconds(2);

    private final LinkSource source;
    private final LinkOptions options;
    private final Session session;
    private final Election election;
    private final LeaderSelector selector;

    /** How long this agent retries before it yields leadership. Owned by the leader's thread, like the next fields. */
    private final ExponentialBackoff turns = new ExponentialBackoff(Duration.ofSeconds(10), Duration.ofMinutes(5));

    private int maxOperations = SiteCopy.MAX_OPERATIONS;
    private boolean mayResume = true;

    /** The copy that this agent has in memory; null while it stands by. */
    private volatile @Nullable SiteCopy copy;

    /** Starts the link. The caller closes the clients after it. */
    public ImportLink(Client source, Client target, LinkOptions options) {
        this.source = new LinkSource(source, target, options);
        this.options = options;
        this.session = Session.openRecovering(target, SESSION_TTL);
        this.election = Election.of(session, options.site().electionName(options.prefix()));
        this.selector = LeaderSelector.of(election, options.agent(), this::lead);
        selector.autoRequeue();
        selector.start();
        InternalClients.dispatcher(target).serialExecutor().execute(this::checkFlags);
    }

    /** Checks the flags at startup, because a standby agent would otherwise fail only when it has to take over. */
    private void checkFlags() {
        try {
            // The condition never holds, but the cluster checks the permission.
            String report = options.site().reportKey(options.prefix());
            source.target()
                    .kv()
                    .commit(Txn.when(Compare.modRevision(report, Compare.Operator.LESS, 0))
                            .then(Put.of(report, "")));
            Optional<KeyValue> last = source.target().kv().get(options.site().checkpointPrefix() + options.prefix());
            source.identify(last.flatMap(pair -> Checkpoint.decode(pair.value())));
        } catch (LinkException | CallFailedException failure) {
            if (!(failure instanceof CallFailedException call && call.isClientClosed())) {
                LOG.log(System.Logger.Level.WARNING, "{0} failed at startup: {1}", options, failure.getMessage());
            }
        }
    }

    public LinkOptions options() {
        return options;
    }

    /** Returns whether this agent is the one that copies. */
    public boolean isActive() {
        return selector.hasLeadership();
    }

    /** Returns the memory that the copy takes in this agent. */
    public long heldBytes() {
        SiteCopy current = copy;
        return current == null ? 0 : current.bytes();
    }

    private void lead(Leadership leadership) throws InterruptedException {
        LOG.log(System.Logger.Level.INFO, "this agent now runs {0}", options);
        LinkReporter reporter = new LinkReporter(source, leadership.guard());
        KeySelector keys = new KeySelector(options);
        // Separate, so that a long outage does not delay the first retry after a rejection.
        ExponentialBackoff reconnects = new ExponentialBackoff(Duration.ofMillis(100), MAX_RECONNECT_DELAY);
        ExponentialBackoff rejections = new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(30));
        long turnEndNanos = System.nanoTime() + turns.nextDelay().toNanos();
        while (leadership.isHeld()) {
            Optional<RuntimeException> failure = runSession(leadership, reporter, keys);
            if (Thread.interrupted()) {
                return;
            }
            if (reporter.takeSuccess()) {
                mayResume = true;
                reconnects.reset();
                rejections.reset();
                turns.reset();
                turnEndNanos = System.nanoTime() + turns.nextDelay().toNanos();
            }

            if (failure.isPresent() && !onFailure(failure.get(), leadership, reporter, turnEndNanos)) {
                return;
            }
            boolean isRejection = failure.isPresent() && !isTransient(failure.get());
            Thread.sleep((isRejection ? rejections : reconnects).nextDelay().toMillis());
        }
    }

    private Optional<RuntimeException> runSession(Leadership leadership, LinkReporter reporter, KeySelector keys)
            throws InterruptedException {
        try {
            // Only a comparison finds the keys that an earlier agent has left out.
            boolean knowsSkipped =
                    !keys.skipped().isEmpty() || reporter.readSkipped().isEmpty();
            // After a drop, a replay would show long dead instances as a recent mass loss.
            boolean resumes = mayResume && knowsSkipped && !reporter.isDropped();
            SiteCopy loaded = loadCopy(leadership);
            copy = loaded;
            new LinkSession(source, loaded, keys, reporter).run(resumes);
            return Optional.empty();
        } catch (RuntimeException failure) {
            return Optional.of(failure);
        } finally {
            copy = null;
        }
    }

    private SiteCopy loadCopy(Leadership leadership) {
        return new SiteCopy(source.target(), options, leadership.guard(), maxOperations);
    }

    private static boolean isTransient(RuntimeException failure) {
        return failure instanceof CallFailedException call && call.isTransient();
    }

    /** Returns whether this agent continues to lead. A standby agent may have correct flags or a better network. */
    private boolean onFailure(
            RuntimeException failure, Leadership leadership, LinkReporter reporter, long turnEndNanos) {
        // A replay would come to the same change again, even if the source has corrected it since.
        mayResume &= isTransient(failure);
        if (failure instanceof CallFailedException call
                && (call.is(EtcdError.TOO_MANY_OPERATIONS) || call.is(EtcdError.REQUEST_TOO_LARGE))) {
            maxOperations = Math.max(1, maxOperations / 2);
        }
        try {
            reporter.onFailure(describe(failure), isTransient(failure));
            if (reporter.isDropped()) {
                empty(loadCopy(leadership));
            }
            return System.nanoTime() - turnEndNanos < 0 || election.candidates().size() < 2;
        } catch (CallFailedException | LinkException ownCluster) {
            LOG.log(System.Logger.Level.DEBUG, "{0} cannot report its failure: {1}", options, ownCluster.getMessage());
            return true;
        }
    }

    private static String describe(RuntimeException failure) {
        if (failure instanceof CallFailedException) {
            return failure.getMessage() + " (check the agent's --import, --import-cacert and --import-user)";
        }
        return failure instanceof LinkException ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    /** Callers already ignore a dropped copy. This also removes it for clients that read the keys directly. */
    private void empty(SiteCopy copy) {
        copy.checkpoint().ifPresent(last -> {
            copy.apply(copy.difference(options.prefix(), Map.of()), last.incomplete());
            copy.flush();
        });
    }

    @Override
    public void close() {
        selector.close();
        session.close();
    }
}
