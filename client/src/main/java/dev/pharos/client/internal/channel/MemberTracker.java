package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pharos.client.internal.channel.ConnectionOptions.Login;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.pharospb.IdentifyRequest;
import dev.pharos.wire.proto.pharospb.IdentifyResponse;
import dev.pharos.wire.proto.pharospb.MembersGrpc;
import io.grpc.Status;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the members of a cluster to new addresses, and keeps the client away from other clusters.
 *
 * <p>The tracker follows the members only if a configured endpoint is the own URL of a member. Any other endpoint is a
 * load balancer, a port forward or an agent, which the client must not bypass.
 *
 * <p>Addresses are reused, so each new connection must identify its cluster before it carries a call. A restore changes
 * the ID of a cluster, and {@link #verifySuccessor} decides whether the client moves on to another ID.
 *
 * <p>Owner: the event loop. Any thread may call {@link #verify} and {@link #members}.
 */
final class MemberTracker {
    private static final System.Logger LOG = System.getLogger(MemberTracker.class.getName());

    /** How often etcd is asked, which does not announce changes, and how long the tracker waits after a rejection. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);

    /** Fewer endpoints cannot outvote another one. */
    private static final int MIN_VOTERS = 3;

    private static final MemberListRequest LIST =
            MemberListRequest.newBuilder().setLinearizable(true).build();

    private final ClusterChannel channel;
    private final Optional<Login> login;
    private final Optional<Path> cacheDirectory;
    private final Executor fileWriter;
    private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(100), POLL_INTERVAL);

    private List<Endpoint> configured = List.of();
    private volatile KnownMembers known = KnownMembers.NONE;
    private Optional<Path> file = Optional.empty();

    /**
     * The login comes from a credentials file of one cluster. Its password is random, so no other cluster accepts it.
     */
    private boolean hasIssuedLogin;

    /** The latest list has shown that the client is connected through a load balancer or a proxy. */
    private boolean isIndirect;

    private volatile boolean bypassesProxies;

    /** The latest login that another cluster has rejected. Servers throttle clients that repeat it. */
    private @Nullable RejectedLogin rejectedLogin;

    private record RejectedLogin(long clusterId, AuthenticateRequest request, long nanos, Status verdict) {}

    /** The listener whose results count. If it is null, the next connection starts one. */
    private @Nullable MemberListener listener;

    MemberTracker(ClusterChannel channel, Optional<Login> login, Optional<Path> cacheDirectory, Executor fileWriter) {
        this.channel = channel;
        this.login = login;
        this.cacheDirectory = cacheDirectory;
        this.fileWriter = fileWriter;
    }

    /**
     * Reads what an earlier client with the same configuration has learned, on the calling thread.
     *
     * @param cluster the ID in the credentials file that the endpoints come from
     * @return the task that makes the event loop start over with this configuration
     */
    Runnable configure(List<Endpoint> endpoints, Optional<String> cluster) {
        Optional<Path> path = cacheDirectory.map(root -> KnownMembers.fileIn(root, endpoints, cluster));
        long issuer = cluster.filter(id -> id.matches("\\p{XDigit}{1,16}"))
                .map(id -> Long.parseUnsignedLong(id, 16))
                .orElse(0L);
        KnownMembers remembered = path.flatMap(KnownMembers::load).orElse(new KnownMembers(issuer, List.of()));
        return () -> {
            configured = endpoints;
            file = path;
            isIndirect = false;
            hasIssuedLogin = issuer != 0 && channel.user().isPresent();
            known = remembered.filter(channel::isSecureEnough);
            stopListening();
            channel.activeEndpoint().members().forEach(GrpcConnection::forgetVerification);
            channel.activeEndpoint().update(configured, known.endpoints());
        };
    }

    /** Follows the members even if no configured endpoint is one of them. Any thread may call it. */
    void bypassProxies() {
        bypassesProxies = true;
    }

    /** Returns the endpoints of the current members; empty if the client does not follow them. */
    List<Endpoint> members() {
        return known.endpoints();
    }

    /** Returns OK if a new connection may carry calls, and otherwise the reason. The future never fails. */
    CompletableFuture<Status> verify(GrpcConnection connection) {
        return completedFuture(connection)
                .thenComposeAsync(this::verifyCluster, channel.eventLoop())
                .exceptionally(Status::fromThrowable)
                .thenApplyAsync(
                        verdict -> {
                            if (verdict.isOk() && listener == null) {
                                listen();
                            }
                            return verdict;
                        },
                        channel.eventLoop());
    }

    private CompletableFuture<Status> verifyCluster(GrpcConnection connection) {
        if (!hasIssuedLogin && channel.endpoints().size() == 1) {
            return completedFuture(Status.OK);
        }
        if (known.clusterId() == 0) {
            return isIndirect ? completedFuture(Status.OK) : verifyMajority(connection);
        }
        // During an outage, an agent cannot ask its cluster, but it still serves cached keys.
        return identify(connection)
                .exceptionallyComposeAsync(
                        failure -> isIndirect
                                ? completedFuture(known.clusterId())
                                : CompletableFuture.failedFuture(failure),
                        channel.eventLoop())
                .thenComposeAsync(
                        id -> id == known.clusterId() ? completedFuture(Status.OK) : verifySuccessor(connection, id),
                        channel.eventLoop());
    }

    /**
     * A client that knows no ID chooses the cluster of most of its endpoints, because one of them may be outdated. It
     * waits for endpoints that do not respond only while they could change the result.
     */
    private CompletableFuture<Status> verifyMajority(GrpcConnection connection) {
        List<GrpcConnection> voters = channel.activeEndpoint().members();
        if (voters.size() < MIN_VOTERS || !voters.contains(connection)) {
            return completedFuture(Status.OK);
        }
        List<CompletableFuture<Long>> votes =
                voters.stream().map(MemberTracker::voteOf).toList();
        CompletableFuture<Status> verdict = new CompletableFuture<>();
        CompletableFuture<Long> own = votes.get(voters.indexOf(connection));
        votes.forEach(vote -> detach(
                vote.thenAcceptBoth(own, (other, id) -> countVotes(id, votes).ifPresent(verdict::complete))));
        detach(verdict.thenAcceptBoth(
                CompletableFuture.allOf(votes.toArray(CompletableFuture<?>[]::new)), (status, done) -> {
                    if (status.isOk()) {
                        voters.forEach(GrpcConnection::disconnectIfUnused);
                    }
                }));
        return verdict;
    }

    private static CompletableFuture<Long> voteOf(GrpcConnection voter) {
        return identify(voter).exceptionally(silent -> 0L);
    }

    /** Returns empty while the result is open. Zero is an abstention. */
    private static Optional<Status> countVotes(long own, List<CompletableFuture<Long>> votes) {
        List<Long> cast = votes.stream()
                .filter(CompletableFuture::isDone)
                .map(CompletableFuture::join)
                .toList();
        if (own == 0 || 2 * Collections.frequency(cast, own) > votes.size() - Collections.frequency(cast, 0L)) {
            return Optional.of(Status.OK);
        }
        return cast.size() == votes.size()
                ? Optional.of(Status.UNAVAILABLE.withDescription("belongs to the cluster " + Long.toHexString(own)
                        + ", but other endpoints do not - configure only the members of one cluster"))
                : Optional.empty();
    }

    /** Returns the ID of the server's cluster, or zero for an etcd member or a proxy that does not reveal it. */
    private static CompletableFuture<Long> identify(GrpcConnection connection) {
        return connection
                .probe(MembersGrpc.getIdentifyMethod(), IdentifyRequest.getDefaultInstance())
                .thenApply(IdentifyResponse::getClusterId)
                .exceptionallyCompose(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                        ? identifyEtcd(connection)
                        : CompletableFuture.failedFuture(failure));
    }

    private static CompletableFuture<Long> identifyEtcd(GrpcConnection connection) {
        return connection
                .probe(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                .thenApply(list -> list.getHeader().getClusterId())
                .exceptionallyCompose(
                        failure -> switch (Status.fromThrowable(failure).getCode()) {
                            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> CompletableFuture.failedFuture(failure);
                            default -> completedFuture(0L);
                        });
    }

    /**
     * Accepts another cluster only while no member of the known one responds. It must also accept the issued login, or
     * without one, be at the configured address of a current member.
     */
    private CompletableFuture<Status> verifySuccessor(GrpcConnection connection, long id) {
        Endpoint endpoint = connection.endpoint();
        KnownMembers before = known;
        if (!hasIssuedLogin && !before.endpoints().isEmpty() && !before.contains(endpoint)) {
            return completedFuture(rejection(id, "its member has left"));
        }
        if (!hasIssuedLogin && !configured.contains(endpoint)) {
            return completedFuture(rejection(id, "this address is not configured"));
        }
        return (id == 0 ? completedFuture(false) : respondsElsewhere(connection, before.clusterId()))
                .thenComposeAsync(
                        responds -> responds
                                ? completedFuture(rejection(id, "that cluster is still running"))
                                : tryIssuedLogin(connection, id),
                        channel.eventLoop())
                .thenApplyAsync(
                        verdict -> {
                            if (verdict.isOk() && id != 0 && known.equals(before)) {
                                LOG.log(
                                        Level.INFO,
                                        "the cluster {0} at {1} has replaced the cluster {2}",
                                        Long.toHexString(id),
                                        endpoint,
                                        Long.toHexString(before.clusterId()));
                                adopt(new KnownMembers(id, before.endpoints()), connection);
                            }
                            return !verdict.isOk() || id == 0 || id == known.clusterId()
                                    ? verdict
                                    : rejection(id, "that cluster is still running");
                        },
                        channel.eventLoop());
    }

    /** Former members do not count, because one that has not learned of its removal may run indefinitely. */
    private CompletableFuture<Boolean> respondsElsewhere(GrpcConnection except, long clusterId) {
        return channel.activeEndpoint().members().stream()
                .filter(other -> other != except && (members().isEmpty() || known.contains(other.endpoint())))
                .map(other -> identify(other).handle((id, failure) -> failure == null && id == clusterId))
                .reduce(completedFuture(false), (first, second) -> first.thenCombine(second, Boolean::logicalOr));
    }

    private CompletableFuture<Status> tryIssuedLogin(GrpcConnection connection, long id) {
        if (!hasIssuedLogin) {
            return completedFuture(Status.OK);
        }
        Login issued = login.orElseThrow();
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setPassword(issued.secrets().get().get(0))
                .setName(issued.user().get().orElseThrow())
                .build();
        RejectedLogin last = rejectedLogin;
        if (last != null
                && last.clusterId() == id
                && last.request().equals(request)
                && System.nanoTime() - last.nanos() < POLL_INTERVAL.toNanos()) {
            return completedFuture(last.verdict());
        }
        return connection
                .probe(AuthGrpc.getAuthenticateMethod(), request)
                .thenApply(token -> Status.OK)
                .exceptionallyAsync(
                        failure -> {
                            String error = Status.fromThrowable(failure).getDescription();
                            Status verdict = rejection(id, "the login from the credentials file failed: " + error);
                            if (EtcdError.AUTH_FAILED.message().equals(error)) {
                                rejectedLogin = new RejectedLogin(id, request, System.nanoTime(), verdict);
                            }
                            return verdict;
                        },
                        channel.eventLoop());
    }

    private Status rejection(long id, String reason) {
        return Status.UNAVAILABLE.withDescription(
                "belongs to " + (id == 0 ? "an unknown cluster" : "the cluster " + Long.toHexString(id))
                        + " instead of " + Long.toHexString(known.clusterId()) + ", and " + reason
                        + " - to change clusters, configure the endpoints and credentials of the new one"
                        + file.filter(path -> !members().isEmpty())
                                .map(path -> ", delete " + path)
                                .orElse("") + " and restart the application");
    }

    /** @param source leads to this cluster. If the cluster is a new one, the other connections have not been checked */
    private void adopt(KnownMembers members, @Nullable GrpcConnection source) {
        if (members.clusterId() != known.clusterId()) {
            channel.activeEndpoint().members().stream()
                    .filter(other -> other != source)
                    .forEach(GrpcConnection::forgetVerification);
        }
        if (!members.equals(known) && !channel.isClosed()) {
            known = members;
            channel.activeEndpoint().update(configured, members.endpoints());
            boolean isRedundant =
                    members.endpoints().isEmpty() || channel.endpoints().size() == 1;
            file.ifPresent(path -> fileWriter.execute(() -> store(path, members, isRedundant)));
        }
    }

    private static void store(Path path, KnownMembers members, boolean isRedundant) {
        try {
            if (isRedundant) {
                Files.deleteIfExists(path);
            } else {
                members.save(path);
            }
        } catch (IOException failure) {
            LOG.log(
                    Level.WARNING,
                    "cannot save the addresses of the members, so only the configured endpoints will be known"
                            + " after a restart; set PHAROS_CACHE_DIR to a writable directory: {0}",
                    failure);
        }
    }

    private void listen() {
        MemberListener started = new MemberListener();
        listener = started;
        started.start();
    }

    private void stopListening() {
        if (listener != null) {
            listener.stop();
            listener = null;
        }
    }

    /** Receives the member list until it is stopped: from a stream, or by polling if the server has no such stream. */
    private final class MemberListener implements StreamListener<MemberListResponse> {
        private @Nullable RequestStream<MemberListRequest> stream;
        private boolean hasList;
        private boolean isStopped;

        void start() {
            hasList = false;
            if (isStopped) {
                return;
            }
            if (!channel.mayUseExtensions()) {
                poll();
                return;
            }
            RequestStream<MemberListRequest> opened =
                    channel.open(MembersGrpc.getWatchMembersMethod(), this, LeaderRequirement.REQUIRED);
            stream = opened;
            opened.request(Integer.MAX_VALUE);
            opened.send(LIST);
            opened.halfClose();
        }

        void stop() {
            isStopped = true;
            if (stream != null) {
                stream.close();
            }
        }

        private void poll() {
            whenDone(
                    channel.call(RpcRequest.of(ClusterGrpc.getMemberListMethod(), LIST, POLL_INTERVAL)),
                    (list, failure) -> {
                        if (list != null) {
                            onMessage(list);
                        }
                        backoff.skipTo(POLL_INTERVAL);
                        startLater();
                    },
                    channel.eventLoop());
        }

        @Override
        public void onMessage(MemberListResponse list) {
            if (isStopped) {
                return;
            }
            hasList = true;
            backoff.reset();
            KnownMembers listed = KnownMembers.of(list, configured).filter(channel::isSecureEnough);
            GrpcConnection source = channel.activeEndpoint().active().orElse(null);
            isIndirect = !bypassesProxies && !hasDirectEndpoint(listed, list);
            if (!isIndirect) {
                adopt(listed, source);
                return;
            }
            stopListening();
            // The saved members must not bypass what is now a proxy. But a member's name may lead to its successor.
            if (source == null || configured.contains(source.endpoint()) || listed.contains(source.endpoint())) {
                adopt(new KnownMembers(hasIssuedLogin ? known.clusterId() : 0, List.of()), source);
            }
        }

        private boolean hasDirectEndpoint(KnownMembers listed, MemberListResponse list) {
            return Stream.concat(configured.stream(), members().stream()).anyMatch(listed::contains)
                    && !configured.stream().allMatch(endpoint -> KnownMembers.isShared(endpoint, list));
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            if (!channel.isClosed()) {
                channel.eventLoop().execute(() -> failure.ifPresentOrElse(this::onFailure, this::startLater));
            }
        }

        private void onFailure(CallFailedException failure) {
            if (failure.code() == Status.Code.UNIMPLEMENTED) {
                poll();
            } else if (!failure.is(EtcdError.USER_EMPTY) || login.isPresent()) {
                // A stream that has worked also ends when its token expires, which is no reason to wait.
                backoff.skipTo(hasList || failure.isTransient() ? Duration.ZERO : POLL_INTERVAL);
                startLater();
            }
        }

        private void startLater() {
            if (!isStopped && !channel.isClosed()) {
                detach(channel.eventLoop()
                        .schedule(
                                this::start,
                                backoff.nextMillisWithJitter(ClusterChannel.RANDOM),
                                TimeUnit.MILLISECONDS));
            }
        }
    }
}
