package dev.pharos.server.observation.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A member whose state the test sets, and which records the events of the health listener. */
public final class FakeMember implements MemberHealthSource, HealthListener {
    public volatile boolean leader = true;
    public volatile boolean learner;
    public volatile Set<String> alarms = Set.of();
    public volatile CompletionStage<?> linearizable = CompletableFuture.completedFuture(null);
    public volatile CompletionStage<?> serializable = CompletableFuture.completedFuture(null);
    private final List<String> events = new ArrayList<>();

    public synchronized List<String> events() {
        return List.copyOf(events);
    }

    @Override
    public synchronized void onHealthResponse(Outcome outcome) {
        events.add("health " + outcome);
    }

    @Override
    public synchronized void onCheck(String type, String name, Outcome outcome) {
        events.add(type + " " + name + " " + outcome);
    }

    @Override
    public boolean hasLeader() {
        return leader;
    }

    @Override
    public boolean isLearner() {
        return learner;
    }

    @Override
    public Set<String> alarms() {
        return alarms;
    }

    @Override
    public CompletionStage<?> linearizableRead() {
        return linearizable;
    }

    @Override
    public CompletionStage<?> serializableRead() {
        return serializable;
    }

    @Override
    public String serverVersion() {
        return "3.6.4";
    }

    @Override
    public String clusterVersion() {
        return "not_decided";
    }

    @Override
    public String storageVersion() {
        return "unknown";
    }
}
