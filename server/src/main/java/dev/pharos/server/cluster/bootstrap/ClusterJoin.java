package dev.pharos.server.cluster.bootstrap;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.cluster.InitialCluster;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.cluster.UrlListComparison;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.server.cluster.bootstrap.Bootstrap.BootstrapSources;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerClient.RemoteCluster;
import dev.pharos.server.config.ServerStartException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Joins a running cluster: asks its members for the ID of the new member. Not thread-safe. */
final class ClusterJoin {
    private static final Duration RETRY_TIME = Duration.ofSeconds(5);
    private static final int MIN_ATTEMPTS = 3;
    private static final long VERSION_PAUSE_MILLIS = 500;
    private static final String INCOMPATIBLE = "incompatible with current running cluster";

    private final InitialCluster cluster;
    private final String name;
    private final BootstrapSources sources;
    private String lastFailure = "no other member is known";

    /** @param cluster the members of the cluster according to the options, including this one */
    ClusterJoin(InitialCluster cluster, String name, BootstrapSources sources) {
        this.cluster = cluster;
        this.name = name;
        this.sources = sources;
    }

    Bootstrap run() throws InterruptedException {
        long deadline = System.nanoTime() + RETRY_TIME.toNanos();
        for (int attempt = 1; ; attempt++) {
            Optional<RemoteCluster> remote = fetchRemoteCluster(sources.peerClient()::membersToJoin);
            if (remote.isPresent()) {
                return joinAs(findSelf(remote.get()), remote.get());
            }
            String problem = "cannot fetch cluster info from peer urls: could not retrieve cluster information from"
                    + " the given URLs: " + lastFailure;
            if (otherUrls().isEmpty() || (attempt >= MIN_ATTEMPTS && System.nanoTime() - deadline >= 0)) {
                throw new ServerStartException(problem);
            }
            sources.log()
                    .warn("cannot join the cluster yet; retrying")
                    .with("error", problem)
                    .write();
            TimeUnit.MILLISECONDS.sleep(RETRY_TIME.toMillis() / 5);
        }
    }

    /** Joins as a member that the cluster has already added. */
    Bootstrap joinAs(ClusterMember self, RemoteCluster remote) throws InterruptedException {
        Bootstrap joining = new Bootstrap(new LogIdentity(self.id(), remote.clusterId()), List.of(), remote.members());
        requireSupportedVersion(joining.peers());
        return joining;
    }

    /** Asks the other initial members for the cluster; empty if none of them responds, or there are none. */
    Optional<RemoteCluster> fetchRemoteCluster() throws InterruptedException {
        return fetchRemoteCluster(sources.peerClient()::members);
    }

    /** Returns why the latest request to the other members has failed. */
    String lastFailure() {
        return lastFailure;
    }

    private Optional<RemoteCluster> fetchRemoteCluster(Function<List<String>, Future<RemoteCluster>> ask)
            throws InterruptedException {
        List<String> urls = otherUrls();
        if (urls.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(ask.apply(urls).get())
                    .filter(remote -> !remote.members().isEmpty());
        } catch (ExecutionException unreachable) {
            lastFailure = String.valueOf(Objects.requireNonNullElse(unreachable.getCause(), unreachable)
                    .getMessage());
            return Optional.empty();
        }
    }

    private List<String> otherUrls() {
        return cluster.members().entrySet().stream()
                .filter(member -> !member.getKey().equals(name))
                .flatMap(member -> texts(member.getValue()).stream())
                .toList();
    }

    private ClusterMember findSelf(RemoteCluster remote) throws InterruptedException {
        if (remote.members().size() != cluster.members().size()) {
            throw validationError(remote, "member count is unequal");
        }
        Map<String, ClusterMember> matches = new HashMap<>();
        Map<String, List<String>> unmatched = new TreeMap<>();
        cluster.members().forEach((name, urls) -> unmatched.put(name, texts(urls)));
        for (ClusterMember member : remote.members()) {
            findExactMatch(member, unmatched).ifPresent(name -> {
                matches.put(name, member);
                unmatched.remove(name);
            });
        }
        UrlListComparison comparison = sources.newUrlComparison();
        for (ClusterMember member : remote.members()) {
            if (!matches.containsValue(member)) {
                String match = findMatch(remote, member, unmatched, comparison);
                matches.put(match, member);
                unmatched.remove(match);
            }
        }
        return Optional.ofNullable(matches.get(name))
                .orElseThrow(() -> new ServerStartException("the initial cluster has no member named " + name));
    }

    /**
     * Finds a member whose URLs are written exactly as in the options. This is the usual case, and needs no DNS lookup.
     */
    private static Optional<String> findExactMatch(ClusterMember member, Map<String, List<String>> unmatched) {
        List<String> known = member.peerUrls().stream().sorted().toList();
        return unmatched.entrySet().stream()
                .filter(entry -> entry.getValue().equals(known))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static String findMatch(
            RemoteCluster remote,
            ClusterMember member,
            Map<String, List<String>> unmatched,
            UrlListComparison comparison)
            throws InterruptedException {
        String difference = "<nil>";
        for (Map.Entry<String, List<String>> entry : unmatched.entrySet()) {
            Optional<String> mismatch = comparison.difference(member.peerUrls(), entry.getValue());
            if (mismatch.isEmpty()) {
                return entry.getKey();
            }
            difference = mismatch.get();
        }
        throw validationError(
                remote,
                "PeerURLs: no match found for existing member (" + member.hexId() + ", ["
                        + String.join(" ", member.peerUrls()) + "]), last resolver error (" + difference + ")");
    }

    private static ServerStartException validationError(RemoteCluster remote, String reason) {
        return new ServerStartException("error validating peerURLs " + remote + ": " + reason);
    }

    /**
     * Requires that at least one member reports a cluster version, and that this member supports every reported one.
     */
    private void requireSupportedVersion(List<ClusterMember> running) throws InterruptedException {
        for (int attempt = 0; attempt < MIN_ATTEMPTS; attempt++) {
            if (checkVersion(running)) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(VERSION_PAUSE_MILLIS);
        }
        throw new ServerStartException(INCOMPATIBLE + ": no member has reported the cluster version");
    }

    /**
     * Returns whether a member reports a cluster version.
     *
     * @throws ServerStartException if this member doesn't support it
     */
    boolean checkVersion(List<ClusterMember> running) throws InterruptedException {
        boolean isReported = false;
        for (ClusterMember member : running) {
            Optional<String> version = clusterVersion(member, sources.peerClient());
            isReported |= version.isPresent();
            version.flatMap(EtcdVersions::findIncompatibility).ifPresent(obstacle -> {
                throw new ServerStartException(INCOMPATIBLE + ": " + obstacle);
            });
        }
        return isReported;
    }

    private static Optional<String> clusterVersion(ClusterMember member, PeerClient peerClient)
            throws InterruptedException {
        try {
            return Optional.of(peerClient.clusterVersion(member).get()).filter(EtcdVersions::isWellFormed);
        } catch (ExecutionException noResponse) {
            return Optional.empty();
        }
    }

    private static List<String> texts(List<ServerUrl> urls) {
        return urls.stream().map(ServerUrl::toString).sorted().toList();
    }
}
