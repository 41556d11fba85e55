package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** Requests the hashes of all other members in parallel. Thread-safe. */
public final class PeerHashCollector {
    private final Supplier<ReplicatedState> state;
    private final PeerClient peerClient;
    private final Duration timeout;
    private final ServerLog log;

    /** @param timeout for each peer URL; hashing a large store takes long */
    public PeerHashCollector(Supplier<ReplicatedState> state, PeerClient peerClient, Duration timeout, ServerLog log) {
        this.state = state;
        this.peerClient = peerClient;
        this.timeout = timeout;
        this.log = log;
    }

    ReplicatedState state() {
        return state.get();
    }

    long self() {
        return state.get().headerFactory().memberId();
    }

    Duration timeout() {
        return timeout;
    }

    /** Returns one result for each other member, ordered by member ID. Blocks until all have responded or failed. */
    List<PeerHashResult> collect(long revision) throws InterruptedException {
        List<CompletableFuture<PeerHashResult>> requests = new ArrayList<>();
        for (ClusterMember member : state.get().cluster().state().sorted()) {
            if (member.id() != self()) {
                requests.add(collect(member, revision));
            }
        }
        List<PeerHashResult> results = new ArrayList<>();
        for (CompletableFuture<PeerHashResult> request : requests) {
            results.add(await(request));
        }
        return results;
    }

    private CompletableFuture<PeerHashResult> collect(ClusterMember member, long revision) {
        long clusterId = state.get().headerFactory().clusterId();
        return peerClient
                .hashKv(member, new PeerClient.PeerHashRequest(clusterId, revision, timeout))
                .handle((hash, failure) -> failure == null
                        ? PeerHashResult.of(member, hash)
                        : logFailure(PeerHashResult.failed(member, CompletionCause.of(failure)), revision));
    }

    private PeerHashResult logFailure(PeerHashResult response, long revision) {
        log.warn("failed hash kv request")
                .with("local-member-id", Long.toHexString(self()))
                .with("requested-revision", revision)
                .with("remote-peer-id", response.peer().hexId())
                .with("error", response.failure())
                .write();
        return response;
    }

    /** Waits for a result. The future never fails, because failures are results too. */
    private static PeerHashResult await(CompletableFuture<PeerHashResult> request) throws InterruptedException {
        try {
            return request.get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
