package dev.pharos.server.process;

import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.observation.health.MemberHealthSource;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Evaluates the health checks from the state of this member. Thread-safe.
 *
 * @param timeout how long a write to the log or the store may take before the member counts as unhealthy
 */
public record MemberHealthAdapter(MemberContext member, Duration timeout) implements MemberHealthSource {
    private static final RangeQuery ANY_KEY =
            RangeQuery.of(KeyRange.all()).withContent(Content.COUNT_ONLY).withLimit(1);

    @Override
    public boolean hasLeader() {
        return member.status().leader() != 0;
    }

    @Override
    public boolean isLearner() {
        return member.status().membership().isLearner(member.memberId());
    }

    @Override
    public Set<String> alarms() {
        return member.applied().alarms().active().stream()
                .map(alarm -> alarm.kind().name())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Checks for stalled writes first: without new writes, a linearizable read succeeds even while the disk hangs. */
    @Override
    public CompletionStage<?> linearizableRead() {
        return stall().<CompletionStage<?>>map(
                        description -> CompletableFuture.failedFuture(new IllegalStateException(description)))
                .orElseGet(() -> member.reads().confirm().thenApply(confirmed -> read()));
    }

    private Optional<String> stall() {
        return stall("a write to the WAL", member.node().currentLogWrite())
                .or(() -> stall("a write to the store", member.node().currentApply()));
    }

    private Optional<String> stall(String description, Duration elapsed) {
        return elapsed.compareTo(timeout) < 0
                ? Optional.empty()
                : Optional.of(description + " has taken " + elapsed.toSeconds() + " s; check the disk");
    }

    @Override
    public CompletionStage<?> serializableRead() {
        try {
            return CompletableFuture.completedFuture(read());
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private long read() {
        return member.store().view().range(ANY_KEY).count();
    }

    @Override
    public String serverVersion() {
        return EtcdVersions.SERVER;
    }

    @Override
    public String clusterVersion() {
        String version = member.applied().cluster().state().version();
        return version.isEmpty() ? "not_decided" : version;
    }

    @Override
    public String storageVersion() {
        return EtcdVersions.storageVersionFor(member.applied().cluster().state().version());
    }
}
