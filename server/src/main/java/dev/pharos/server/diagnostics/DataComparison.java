package dev.pharos.server.diagnostics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerClient.PeerHashResponse;
import dev.pharos.server.cluster.peer.PeerClient.PeerRejectedException;
import dev.pharos.wire.internal.CompletionCause;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the hashes of the members' keys for an operator. Unlike the leader's checks, it raises no alarm. Each member
 * reads its whole store for it, so concurrent callers share one comparison. Thread-safe.
 */
public final class DataComparison {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** How long a result is cached, so that a polling caller finds it. */
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final MemberContext member;
    private final ClusterMonitor monitor;
    private final PeerClient peers;

    @GuardedBy("this")
    private @Nullable CompletableFuture<Result> last;

    /** The problems that a comparison has found, and what it had to skip. */
    public record Result(List<ClusterProblem> problems, List<String> skipped, long endNanos) {}

    public DataComparison(MemberContext member, ClusterMonitor monitor, PeerClient peers) {
        this.member = member;
        this.monitor = monitor;
        this.peers = peers;
    }

    /** Starts a comparison unless one is running or has just finished. Returns its result; empty on timeout. */
    public Optional<Result> get(Duration wait) throws InterruptedException {
        try {
            return Optional.of(current().get(wait.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException | ExecutionException later) {
            return Optional.empty();
        }
    }

    private synchronized CompletableFuture<Result> current() {
        if (last == null || (last.isDone() && System.nanoTime() - last.join().endNanos() >= KEEP_NANOS)) {
            ThreadFactory threads = new DefaultThreadFactory("compare-data", true);
            last = CompletableFuture.supplyAsync(
                            this::compare, task -> threads.newThread(task).start())
                    .exceptionally(failure -> {
                        String skipped = "the members' data: "
                                + CompletionCause.of(failure).getMessage();
                        return new Result(List.of(), List.of(skipped), System.nanoTime());
                    });
        }
        return last;
    }

    private Result compare() {
        ClusterSnapshot cluster = monitor.current();
        KeyValueHash own = member.store().hash().hashKv(member.store().revision());
        Map<ClusterMember, CompletableFuture<PeerHashResponse>> responses = new LinkedHashMap<>();
        Map<Long, List<ClusterMember>> byHash = new LinkedHashMap<>();
        for (ClusterMember each : cluster.members()) {
            if (each.id() == member.memberId()) {
                byHash.put(Integer.toUnsignedLong(own.hash()), new ArrayList<>(List.of(each)));
            } else if (!cluster.unreachable().contains(each.id())) {
                responses.put(each, requestHash(each, own.revision()));
            }
        }
        List<String> skipped = new ArrayList<>();
        responses.forEach((each, response) -> {
            String subject = "the data of " + cluster.nameOf(each.id()) + ": ";
            try {
                PeerHashResponse hash = response.join();
                if (hash.compactRevision() == own.compactRevision()) {
                    byHash.computeIfAbsent(hash.hash(), first -> new ArrayList<>())
                            .add(each);
                } else {
                    skipped.add(subject + "the member is compacted at a different revision; try again");
                }
            } catch (CompletionException failure) {
                skipped.add(subject + CompletionCause.of(failure).getMessage());
            }
        });
        return new Result(
                findProblems(List.copyOf(byHash.values()), cluster, own.revision()), skipped, System.nanoTime());
    }

    /** Retries once, because a slightly lagging member does not have the revision yet. */
    private CompletableFuture<PeerHashResponse> requestHash(ClusterMember peer, long revision) {
        var request =
                new PeerClient.PeerHashRequest(member.applied().headerFactory().clusterId(), revision, TIMEOUT);
        return peers.hashKv(peer, request)
                .exceptionallyComposeAsync(
                        failure -> CompletionCause.of(failure) instanceof PeerRejectedException
                                ? peers.hashKv(peer, request)
                                : CompletableFuture.failedFuture(failure),
                        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    }

    /** Reports individual members only if a majority of the whole cluster agrees on another hash. */
    static List<ClusterProblem> findProblems(List<List<ClusterMember>> groups, ClusterSnapshot cluster, long revision) {
        List<ClusterMember> largest =
                groups.stream().max(Comparator.comparingInt(List::size)).orElse(List.of());
        if (groups.size() > 1 && 2 * largest.size() <= cluster.members().size()) {
            String groupNames = groups.stream().map(DataComparison::names).collect(Collectors.joining(" / "));
            return List.of(new ClusterProblem(
                    ProblemKind.DATA_DISPUTED, true, Map.of("members", groupNames, "revision", revision)));
        }
        return groups.stream()
                .flatMap(List::stream)
                .filter(each -> !largest.contains(each))
                .map(each -> new ClusterProblem(
                        ProblemKind.DATA_DIFFERS,
                        true,
                        Map.of(
                                "member",
                                each.name(),
                                "id",
                                each.hexId(),
                                "others",
                                names(largest),
                                "revision",
                                revision)))
                .toList();
    }

    private static String names(List<ClusterMember> members) {
        return members.stream().map(ClusterMember::name).collect(Collectors.joining(", "));
    }
}
