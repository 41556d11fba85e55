package dev.pharos.server.cluster.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.cluster.bootstrap.Bootstrap.BootstrapSources;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerClient.RemoteCluster;
import dev.pharos.server.config.MemberUrls;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code --auto-join}: a member without data adds itself as an operator would. It calls the peer port if
 * that accepts its certificate, and otherwise the client API, which needs a login with the role root.
 *
 * <pre>
 *   the cluster has no member with these peer URLs  ->  add a learner
 *   such a member exists and has run                ->  remove it: its log and its votes are lost
 *   such a member exists and has never run          ->  start as that member, and request promotion when caught up
 * </pre>
 *
 * <p>Each step fetches the membership again, so an interrupted join continues at the next start. The cluster
 * itself rejects changes that would cause a loss of quorum. Used by one thread.
 */
public final class AutoJoin {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long RETRY_MILLIS = 500;
    private static final Pattern LOOPBACK_URL = Pattern.compile("https?://(localhost|127\\.[0-9.]+|\\[::1]):[0-9]*");

    private final ServerOptions options;
    private final ServerLog log;
    private final PeerClient peers;
    private final Set<String> peerUrls;
    private int attempts;
    private String waitReason = "";

    AutoJoin(ServerOptions options, BootstrapSources sources) {
        this.options = options;
        this.log = sources.log();
        this.peers = sources.peerClient();
        this.peerUrls = options.member().urls().advertisePeer().stream()
                .map(Object::toString)
                .collect(Collectors.toSet());
    }

    /** @param founder how this member would found the cluster; empty if it must not */
    Bootstrap joinOrFound(ClusterJoin join, Optional<Bootstrap> founder) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        // A cluster that has responded once exists, even if it stops responding later.
        boolean isRunning = false;
        while (System.nanoTime() - deadline < 0) {
            Optional<RemoteCluster> remote = join.fetchRemoteCluster();
            if (founder.isPresent()
                    && remote.map(view -> awaitsFounder(view, founder.get())).orElse(!isRunning)) {
                log.info("auto-join: creating a new cluster, because --initial-cluster-state is new and no"
                                + " running cluster responds")
                        .write();
                return founder.get();
            }
            isRunning |= remote.isPresent();
            if (remote.isEmpty()) {
                logWaitReason("no other member responds at its peer URL; the initial cluster is "
                        + options.bootstrap().initialCluster());
            } else if (ownsPeerUrls(remote.get()) && isVersionChecked(join, remote.get())) {
                Optional<ClusterMember> self = prepare(remote.get()).flatMap(remote.get()::member);
                if (self.isPresent()) {
                    return join.joinAs(self.get(), remote.get());
                }
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        throw new ServerStartException(
                "could not join the cluster within " + TIMEOUT.toMinutes() + " minutes: " + waitReason);
    }

    /** Runs before any change: a member that cannot start must not be added, or replace another member. */
    private boolean isVersionChecked(ClusterJoin join, RemoteCluster remote) throws InterruptedException {
        boolean isReported = join.checkVersion(remote.members().stream()
                .filter(member -> !Set.copyOf(member.peerUrls()).equals(peerUrls))
                .toList());
        if (!isReported) {
            logWaitReason("no member has reported the cluster version");
        }
        return isReported;
    }

    /** The other founders may have no quorum without this member, so their client API may be unavailable. */
    static boolean awaitsFounder(RemoteCluster remote, Bootstrap founder) {
        return remote.clusterId() == founder.identity().clusterId()
                && remote.member(founder.identity().memberId())
                        .filter(self -> !self.hasStarted() && self.clientUrls().isEmpty())
                        .isPresent();
    }

    /** If this member advertised the URLs of another member, it would remove that member or share its ID. */
    private boolean ownsPeerUrls(RemoteCluster remote) {
        boolean spansMachines = remote.members().stream()
                .anyMatch(member -> member.peerUrls().stream().noneMatch(LOOPBACK_URL.asMatchPredicate()));
        if (spansMachines && peerUrls.stream().allMatch(LOOPBACK_URL.asMatchPredicate())) {
            throw new ServerStartException("the other members cannot reach this member at the loopback URLs " + peerUrls
                    + "; set --initial-advertise-peer-urls to an external address of this machine");
        }
        Optional<String> problem = PeerUrlProbe.findProblem(options.member().urls());
        problem.ifPresent(reason -> logWaitReason(
                "--initial-advertise-peer-urls must point to this member's --listen-peer-urls, but " + reason));
        return problem.isEmpty();
    }

    /** The methods of etcd's service {@code Cluster} on a voting member. */
    private record Voter(
            Function<MemberListRequest, MemberListResponse> list,
            Function<MemberAddRequest, MemberAddResponse> add,
            Consumer<MemberRemoveRequest> remove) {
        static Voter asClient(EndpointConnection voter) {
            return new Voter(
                    request -> call(voter, cluster -> cluster.memberList(request)),
                    request -> call(voter, cluster -> cluster.memberAdd(request)),
                    request -> call(voter, cluster -> cluster.memberRemove(request)));
        }

        static Voter asPeer(PeerClient peers, ClusterMember voter) {
            return new Voter(
                    request -> peers.join(voter, "MemberList", request, MemberListResponse.parser())
                            .join(),
                    request -> peers.join(voter, "MemberAdd", request, MemberAddResponse.parser())
                            .join(),
                    request -> peers.join(voter, "MemberRemove", request, MemberRemoveResponse.parser())
                            .join());
        }
    }

    /** Takes the next step. Returns the ID of this member once the cluster waits for it. */
    private Optional<Long> prepare(RemoteCluster remote) {
        List<ClusterMember> voters = otherVoters(remote.members()).toList();
        try {
            if (!voters.isEmpty()) {
                ClusterMember voter = voters.get(ThreadLocalRandom.current().nextInt(voters.size()));
                return prepare(Voter.asPeer(peers, voter), remote.clusterId());
            }
        } catch (CompletionException failure) {
            if (!(failure.getCause() instanceof PeerClient.PeerRejectedException rejected
                    && rejected.status() == 404)) {
                logWaitReason(String.valueOf(CompletionCause.of(failure).getMessage()));
                return Optional.empty();
            }
        }
        return callVoter(remote.members(), voter -> prepare(Voter.asClient(voter), remote.clusterId()))
                .flatMap(Function.identity());
    }

    private Optional<Long> prepare(Voter voter, long clusterId) {
        // Linearizable, because a stale list could show a member as never started that has already voted.
        MemberListRequest linearizable =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        MemberListResponse list = voter.list().apply(linearizable);
        if (list.getHeader().getClusterId() != clusterId) {
            logWaitReason("the address of a member leads to another cluster");
            return Optional.empty();
        }
        Optional<Member> self = list.getMembersList().stream()
                .filter(member -> Set.copyOf(member.getPeerURLsList()).equals(peerUrls))
                .findFirst();
        if (self.isEmpty()) {
            String name = options.member().name();
            if (list.getMembersList().stream()
                    .anyMatch(member -> member.getName().equals(name))) {
                throw new ServerStartException("the cluster already has a member named " + name
                        + " with different peer URLs; choose another --name, or remove that member");
            }
            MemberAddRequest add = MemberAddRequest.newBuilder()
                    .addAllPeerURLs(peerUrls)
                    .setIsLearner(true)
                    .build();
            long id = voter.add().apply(add).getMember().getID();
            log.info("auto-join: added this member as a learner")
                    .with("member-id", Long.toHexString(id))
                    .write();
            return Optional.empty();
        }
        long id = self.get().getID();
        if (self.get().getClientURLsList().isEmpty()) {
            return Optional.of(id);
        }
        MemberRemoveRequest remove = MemberRemoveRequest.newBuilder().setID(id).build();
        voter.remove().accept(remove);
        log.warn("auto-join: removed the former member with these peer URLs, because its data is lost")
                .with("member-id", Long.toHexString(id))
                .write();
        return Optional.empty();
    }

    /**
     * Starts requesting this member's promotion, if it is a learner with {@code --auto-join} or a bootstrap file.
     *
     * @return a task that stops the requests
     */
    public static Runnable startPromotion(
            ServerOptions options, BootstrapSources sources, long self, Supplier<ClusterState> cluster) {
        boolean isAutomatic =
                options.bootstrap().autoJoin() || options.bootstrap().file().isPresent();
        if (!isAutomatic || !isLearner(self, cluster.get())) {
            return () -> {};
        }
        Thread thread = new Thread(() -> new AutoJoin(options, sources).promote(self, cluster), "auto-join");
        thread.setDaemon(true);
        thread.start();
        return thread::interrupt;
    }

    private static boolean isLearner(long self, ClusterState cluster) {
        return cluster.member(self).filter(ClusterMember::isLearner).isPresent();
    }

    private void promote(long self, Supplier<ClusterState> state) {
        try {
            while (isLearner(self, state.get())) {
                // A learner catches up over connections that it opens itself, even if it is unreachable.
                if (isReachableAtPeerUrls()) {
                    requestPromotion(self, state.get());
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Connects as the other members do. Unlike the probe before a join, this also checks the scheme and TLS. */
    private boolean isReachableAtPeerUrls() throws InterruptedException {
        try {
            peers.members(List.copyOf(peerUrls)).get();
            return true;
        } catch (ExecutionException unreachable) {
            logWaitReason("this member remains a learner, because it is unreachable at its advertised peer URLs: "
                    + CompletionCause.of(unreachable).getMessage());
            return false;
        }
    }

    /** Needs no password, because the certificate of a peer is sufficient. Only the leader agrees. */
    private boolean requestPromotionAsPeer(long self, ClusterState state) throws InterruptedException {
        List<String> reasons = new ArrayList<>();
        for (ClusterMember voter : state.sorted()) {
            try {
                if (!voter.isLearner()) {
                    peers.promote(voter, self, "").get();
                    log.info("auto-join: promoted this member to a voting member")
                            .write();
                    return true;
                }
            } catch (ExecutionException rejected) {
                reasons.add(voter.name() + ": " + CompletionCause.of(rejected).getMessage());
            }
        }
        logWaitReason("this member is still a learner: " + reasons);
        return false;
    }

    private boolean mayHaveEtcdLeader(ClusterState state) {
        return otherVoters(state.sorted())
                .anyMatch(voter -> peers.report(voter)
                        .handle((report, failure) -> failure != null
                                && CompletionCause.of(failure) instanceof PeerClient.PeerRejectedException)
                        .join());
    }

    private void requestPromotion(long self, ClusterState state) throws InterruptedException {
        // etcd may require a login even at its peer port.
        if (requestPromotionAsPeer(self, state) || !options.bootstrap().autoJoin() || !mayHaveEtcdLeader(state)) {
            return;
        }
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(self).build();
        try {
            callVoter(state.members().values(), voter -> call(voter, cluster -> cluster.memberPromote(request)))
                    .ifPresent(promoted -> log.info("auto-join: promoted this member to a voting member")
                            .write());
        } catch (ClusterDiscoveryException rejected) {
            // Authentication may just have been enabled, or the password may be corrected in the cluster.
            logWaitReason(String.valueOf(rejected.getMessage()));
        }
    }

    private Stream<ClusterMember> otherVoters(Collection<ClusterMember> members) {
        return members.stream()
                .filter(member ->
                        !member.isLearner() && !Set.copyOf(member.peerUrls()).equals(peerUrls));
    }

    /** Sends requests to another voter, chosen round-robin. Returns empty if they failed and can be retried. */
    private <T> Optional<T> callVoter(Collection<ClusterMember> members, Function<EndpointConnection, T> requests) {
        List<String> endpoints = otherVoters(members)
                .flatMap(member -> member.clientUrls().stream())
                .filter(url -> url.startsWith("http"))
                .toList();
        if (endpoints.isEmpty()) {
            logWaitReason("no other member is serving clients yet");
            return Optional.empty();
        }
        if (options.bootstrap().discovery().credentials().requiresTls()
                && endpoints.stream().anyMatch(url -> url.startsWith("https:"))) {
            // EndpointConnection would reject the plaintext URLs.
            endpoints =
                    endpoints.stream().filter(url -> url.startsWith("https:")).toList();
        }
        String endpoint = endpoints.get(Math.floorMod(attempts++, endpoints.size()));
        try (EndpointConnection voter =
                new EndpointConnection(endpoint, options.bootstrap().discovery())) {
            return Optional.of(requests.apply(voter));
        } catch (StatusRuntimeException failure) {
            logWaitReason(describe(failure, endpoint));
            return Optional.empty();
        }
    }

    private static String describe(StatusRuntimeException failure, String endpoint) {
        if (failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "the request to " + endpoint + " timed out; the cluster may have no quorum";
        }
        Throwable cause = failure.getCause();
        return cause == null
                ? String.valueOf(failure.getMessage())
                : "cannot reach " + endpoint + ": " + cause.getMessage();
    }

    private static <T> T call(EndpointConnection voter, Function<ClusterBlockingStub, T> request) {
        return voter.call(ClusterGrpc::newBlockingStub, request);
    }

    private void logWaitReason(String reason) {
        if (!reason.equals(waitReason)) {
            waitReason = reason;
            log.info("auto-join: waiting").with("reason", reason).write();
        }
    }

    /**
     * Proves that the advertised peer URLs lead to this process, before the member has an ID or serves anything. It
     * listens at the peer addresses for a moment, and sends a random token to each advertised URL.
     *
     * <p>A response at a URL, or the lack of one, would prove nothing: the URL may be that of another member, which may
     * be running or stopped.
     */
    private static final class PeerUrlProbe {
        private static final Duration TIMEOUT = Duration.ofSeconds(2);
        private static final int ACCEPT_MILLIS = 20;

        /**
         * Returns why an advertised URL does not reach this process; empty if all URLs do. Blocks for at most a few
         * seconds per URL.
         *
         * @throws ServerStartException if this process can't listen at its peer addresses
         */
        static Optional<String> findProblem(MemberUrls urls) {
            try (ResourceCloser resources = new ResourceCloser()) {
                List<ServerSocket> listeners = new ArrayList<>();
                for (ServerUrl url : urls.listenPeer()) {
                    if (!url.isUnix()) {
                        listeners.add(listen(url, resources));
                    }
                }
                return urls.advertisePeer().stream()
                        .flatMap(url -> probe(url, listeners).stream())
                        .findFirst();
            }
        }

        private static ServerSocket listen(ServerUrl url, ResourceCloser resources) {
            try {
                ServerSocket listener = resources.register(new ServerSocket());
                listener.setSoTimeout(ACCEPT_MILLIS);
                listener.bind(
                        url.host().isEmpty()
                                ? new InetSocketAddress(url.port())
                                : new InetSocketAddress(url.host(), url.port()));
                return listener;
            } catch (IOException failure) {
                throw new ServerStartException(
                        "cannot listen on " + url + ": " + failure.getMessage() + "; check --listen-peer-urls",
                        failure);
            }
        }

        private static Optional<String> probe(ServerUrl url, List<ServerSocket> listeners) {
            // A request that passes HTTP proxies, and that doesn't harm a member which gets it by mistake.
            String token = "GET /version?probe=" + UUID.randomUUID();
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(url.host(), url.port()), (int) TIMEOUT.toMillis());
                socket.getOutputStream()
                        .write((token + " HTTP/1.1\r\nHost: " + url.address() + "\r\n\r\n").getBytes(UTF_8));
                long deadline = System.nanoTime() + TIMEOUT.toNanos();
                do {
                    if (listeners.stream().anyMatch(listener -> receives(listener, token.getBytes(UTF_8)))) {
                        return Optional.empty();
                    }
                } while (!listeners.isEmpty() && System.nanoTime() - deadline < 0);
                return Optional.of("another process is listening at " + url);
            } catch (IOException failure) {
                return Optional.of("cannot connect to " + url + " (" + failure + ")");
            }
        }

        /** Peers that try to reach the former member at these URLs also connect here. They retry later. */
        private static boolean receives(ServerSocket listener, byte[] token) {
            try (Socket accepted = listener.accept()) {
                accepted.setSoTimeout((int) TIMEOUT.toMillis());
                return Arrays.equals(accepted.getInputStream().readNBytes(token.length), token);
            } catch (IOException noConnection) {
                return false;
            }
        }
    }
}
