package dev.pharos.spring.integration;

import dev.pharos.app.RecipeScope;
import dev.pharos.recipes.election.LeaderSelector;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;

/**
 * Enters a Spring Integration candidate in the election for its role, and publishes the events that start and stop the
 * endpoints of that role. Declare the initiator as a bean.
 *
 * <p>The next candidate becomes the leader only after {@link Candidate#onRevoked} has returned, unless this candidate
 * has lost its session. This class is thread-safe.
 */
public final class PharosLeaderInitiator implements SmartLifecycle, ApplicationEventPublisherAware {
    private final RecipeScope scope;
    private final Candidate candidate;
    private final DefaultLeaderEventPublisher events = new DefaultLeaderEventPublisher();
    private final Context context = new SelectorContext();
    private volatile @Nullable LeaderSelector selector;

    public PharosLeaderInitiator(RecipeScope scope, Candidate candidate) {
        this.scope = scope;
        this.candidate = candidate;
    }

    /** Creates an initiator that only publishes events. Its candidate has a random id. */
    public PharosLeaderInitiator(RecipeScope scope, String role) {
        this(scope, new DefaultCandidate(UUID.randomUUID().toString(), role));
    }

    /** Returns the context, which reports whether this candidate is the leader and lets it yield the leadership. */
    public Context getContext() {
        return context;
    }

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
        events.setApplicationEventPublisher(publisher);
    }

    @Override
    public synchronized void start() {
        if (selector == null) {
            LeaderSelector started =
                    LeaderSelector.of(scope.election(candidate.getRole()), candidate.getId(), leadership -> lead());
            selector = started;
            started.autoRequeue();
            started.start();
        }
    }

    /** The selector interrupts this method when the leadership is to end. */
    private void lead() throws InterruptedException {
        try {
            events.publishOnGranted(this, context, candidate.getRole());
            candidate.onGranted(context);
            new CountDownLatch(1).await();
        } finally {
            try {
                candidate.onRevoked(context);
            } finally {
                events.publishOnRevoked(this, context, candidate.getRole());
            }
        }
    }

    @Override
    public synchronized void stop() {
        LeaderSelector running = selector;
        selector = null;
        if (running != null) {
            running.close();
        }
    }

    @Override
    public boolean isRunning() {
        return selector != null;
    }

    private final class SelectorContext implements Context {
        @Override
        public boolean isLeader() {
            LeaderSelector running = selector;
            return running != null && running.hasLeadership();
        }

        @Override
        public void yield() {
            LeaderSelector running = selector;
            if (running != null) {
                running.interruptLeadership();
            }
        }

        @Override
        public String getRole() {
            return candidate.getRole();
        }
    }
}
