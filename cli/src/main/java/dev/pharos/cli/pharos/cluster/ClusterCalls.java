package dev.pharos.cli.pharos.cluster;

import static dev.pharos.client.internal.Futures.getResponse;

import com.google.common.collect.Comparators;
import dev.pharos.cli.frame.NewPassword;
import dev.pharos.client.Client;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.RpcClient;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The calls of one command to the members of a cluster, as the user root. Not thread-safe. */
final class ClusterCalls implements AutoCloseable {
    static final long POLL_MILLIS = 100;

    private final Supplier<ConnectionFlags> flags;
    private final Duration wait;
    private final Duration timeout;
    private final Map<List<String>, Client> clients = new HashMap<>();

    /**
     * @param flags how to connect, apart from the endpoints
     * @param wait how long to retry a call that may succeed later
     * @param timeout of one attempt
     */
    ClusterCalls(Supplier<ConnectionFlags> flags, Duration wait, Duration timeout) {
        this.flags = flags;
        this.wait = wait;
        this.timeout = timeout;
    }

    /** What {@link #await} waits for. */
    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /** Polls a condition for which there is no notification. Returns false if it does not hold within this time. */
    static boolean await(Duration time, Condition condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + time.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }

    private RpcClient rpc(String endpoint, String user) {
        return clients.computeIfAbsent(
                        List.of(endpoint, user),
                        absent -> flags.get()
                                .with("discovery-srv", "")
                                .with("endpoints", endpoint)
                                .with("user", user)
                                .builder()
                                .followMembers(false)
                                .connectTimeout(Comparators.max(
                                        timeout,
                                        flags.get().duration("dial-timeout").orElse(timeout)))
                                .build())
                .rpc();
    }

    private RpcClient rpc(String endpoint) {
        return rpc(endpoint, flags.get().value("user").orElse(""));
    }

    /** Returns whether a member responds to clients, even if it only demands authentication. */
    boolean serves(LocalMember member) throws InterruptedException {
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), member.clientPort())) {
            // A client that finds no listener would back off, and notice it late.
            probe.shutdownOutput();
            getResponse(rpc(member.clientUrl(), "").maintenance().status(StatusRequest.getDefaultInstance(), timeout));
            return true;
        } catch (CallFailedException failure) {
            return failure.is(EtcdError.USER_EMPTY);
        } catch (IOException notListening) {
            return false;
        }
    }

    /** Asks a member for its status, once. */
    CompletableFuture<StatusResponse> status(String endpoint) {
        return rpc(endpoint).maintenance().status(StatusRequest.getDefaultInstance(), timeout);
    }

    /** Returns a member's view of the membership; empty if it does not respond. */
    List<Member> knownMembers(String endpoint) throws InterruptedException {
        try {
            return getResponse(rpc(endpoint).cluster().list(MemberListRequest.getDefaultInstance(), timeout))
                    .getMembersList();
        } catch (CallFailedException noResponse) {
            return List.of();
        }
    }

    /** Returns the address of a voter that has a leader. The member {@code avoided} is the last choice. */
    String findContact(List<LocalMember> members, String avoided) throws IOException, InterruptedException {
        List<LocalMember> candidates = new ArrayList<>(members);
        candidates.removeIf(member -> !member.isActive());
        candidates.sort(Comparator.comparing(member -> member.name().equals(avoided)));
        List<String> found = new ArrayList<>();
        // An election may be under way.
        boolean isFound = !candidates.isEmpty()
                && await(timeout, () -> {
                    for (LocalMember member : candidates) {
                        if (hasLeader(member)) {
                            return found.add(member.clientUrl());
                        }
                    }
                    return false;
                });
        if (!isFound) {
            throw new IllegalStateException(
                    "no running member has a leader; start the members that are down, or if a majority"
                            + " is permanently lost, run pharos cluster recover");
        }
        return found.get(0);
    }

    /** Returns whether a running member serves a linearizable read. Does not log in, since a login needs a leader. */
    boolean hasQuorum(List<LocalMember> members) throws InterruptedException {
        for (LocalMember member : members) {
            if (member.isActive() && servesLinearizableRead(member)) {
                return true;
            }
        }
        return false;
    }

    private boolean servesLinearizableRead(LocalMember member) throws InterruptedException {
        try {
            getResponse(rpc(member.clientUrl(), "").auth().status(AuthStatusRequest.getDefaultInstance(), timeout));
            return true;
        } catch (CallFailedException failure) {
            return failure.is(EtcdError.USER_EMPTY);
        }
    }

    /** Returns the cluster version of a cluster without TLS; empty while the version is undecided. */
    Optional<String> clusterVersion(String contact) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + contact.replace("http://", "") + "/version"))
                .timeout(timeout)
                .build();
        String body = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request, BodyHandlers.ofString())
                .body();
        return Optional.of(Pattern.compile("\"etcdcluster\":\"([0-9.]+)\"").matcher(body))
                .filter(Matcher::find)
                .map(found -> found.group(1));
    }

    private boolean hasLeader(LocalMember member) throws InterruptedException {
        try {
            StatusResponse status = getResponse(status(member.clientUrl()));
            return status.getLeader() != 0 && !status.getIsLearner();
        } catch (CallFailedException failure) {
            requireLogin(failure);
            return false;
        }
    }

    private void requireLogin(CallFailedException failure) {
        Optional<String> file = flags.get().value("password-file");
        if (failure.is(EtcdError.AUTH_FAILED) && file.isPresent()) {
            throw new IllegalStateException(
                    "cannot log in as root; write the current password to " + file.get(), failure);
        }
    }

    /** Returns the members of the cluster, as its leader has confirmed them. */
    List<Member> members(String contact) throws InterruptedException {
        return retry("list the members", () -> listMembers(contact))
                .orElseThrow()
                .getMembersList();
    }

    /** Asks for the members, once. */
    CompletableFuture<MemberListResponse> listMembers(String contact) {
        return rpc(contact)
                .cluster()
                .list(MemberListRequest.newBuilder().setLinearizable(true).build(), timeout);
    }

    /** Finds a member by its name or, before its first start, by its peer URL. */
    static Optional<Member> find(List<Member> members, String name, Optional<String> peerUrl) {
        return members.stream()
                .filter(member -> member.getName().equals(name)
                        || (member.getName().isEmpty()
                                && peerUrl.filter(member.getPeerURLsList()::contains)
                                        .isPresent()))
                .findFirst();
    }

    /** A member without a name may have the URL, because an interrupted command has added it already. */
    static void requireUnused(List<Member> members, String name, String peerUrl) {
        for (Member other : members) {
            if (other.getName().equals(name)
                    || (!other.getName().isEmpty() && other.getPeerURLsList().contains(peerUrl))) {
                throw new IllegalStateException("member " + other.getName() + " already uses this name or " + peerUrl
                        + "; choose another name or port");
            }
        }
    }

    /** Returns the entries of {@code --initial-cluster} for a new member. */
    static List<String> initialCluster(List<Member> members, String name, String peerUrl) {
        List<String> cluster = new ArrayList<>(List.of(name + "=" + peerUrl));
        members.stream()
                .filter(other -> !other.getPeerURLsList().contains(peerUrl))
                .forEach(other -> other.getPeerURLsList().forEach(url -> cluster.add(nameOf(other) + "=" + url)));
        return cluster;
    }

    /** A member has no name until it has started. */
    static String nameOf(Member member) {
        return member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
    }

    void addLearner(String contact, String name, String peerUrl) throws InterruptedException {
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs(peerUrl)
                .setIsLearner(true)
                .build();
        retry("add " + name, () -> rpc(contact).cluster().add(request, timeout), EtcdError.PEER_URL_EXISTS);
    }

    void promote(String contact, String name, long id) throws InterruptedException {
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(id).build();
        retry("promote " + name, () -> rpc(contact).cluster().promote(request, timeout), EtcdError.MEMBER_NOT_LEARNER);
    }

    void remove(String contact, String name, long id) throws InterruptedException {
        MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
        retry("remove " + name, () -> rpc(contact).cluster().remove(request, timeout), EtcdError.MEMBER_NOT_FOUND);
    }

    void changePeerUrl(String contact, Member member, String peerUrl) throws InterruptedException {
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                .setID(member.getID())
                .addPeerURLs(peerUrl)
                .build();
        retry("move " + member.getName(), () -> rpc(contact).cluster().update(request, timeout));
    }

    /** Asks a member to hand its leadership over, which spares clients an election. */
    void tryMoveLeader(String endpoint, long successor) throws InterruptedException {
        try {
            getResponse(rpc(endpoint)
                    .maintenance()
                    .moveLeader(
                            MoveLeaderRequest.newBuilder()
                                    .setTargetID(successor)
                                    .build(),
                            timeout));
        } catch (CallFailedException notLeader) {
            // Otherwise, the other members elect a leader.
        }
    }

    /** Enables authentication unless it is enabled. Can be repeated after an interruption. */
    void enableAuth(String contact, Path passwordFile) throws InterruptedException {
        AuthRpc auth = rpc(contact, "").auth();
        String what = "enable authentication";
        if (retry(what, () -> auth.status(AuthStatusRequest.getDefaultInstance(), timeout), EtcdError.USER_EMPTY)
                .map(AuthStatusResponse::getEnabled)
                .orElse(true)) {
            return;
        }
        String password = NewPassword.inFile(passwordFile);
        AuthUserAddRequest user = AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword(password)
                .build();
        if (retry(what, () -> auth.addUser(user, timeout), EtcdError.USER_EXISTS)
                .isEmpty()) {
            AuthUserChangePasswordRequest change = AuthUserChangePasswordRequest.newBuilder()
                    .setName("root")
                    .setPassword(password)
                    .build();
            retry(what, () -> auth.changePassword(change, timeout));
        }
        AuthUserGrantRoleRequest grant = AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build();
        retry(what, () -> auth.grantRole(grant, timeout));
        retry(what, () -> auth.enable(AuthEnableRequest.getDefaultInstance(), timeout), EtcdError.USER_EMPTY);
    }

    /**
     * Retries a call while it may succeed later. For example, a cluster rejects changes in its first five seconds.
     *
     * @param done errors that say that an earlier attempt has succeeded
     * @return the response; empty after one of those errors
     */
    private <A> Optional<A> retry(String what, Supplier<CompletableFuture<A>> call, EtcdError... done)
            throws InterruptedException {
        long deadline = System.nanoTime() + wait.toNanos();
        while (true) {
            try {
                return Optional.of(getResponse(call.get()));
            } catch (CallFailedException failure) {
                requireLogin(failure);
                if (Stream.of(done).anyMatch(failure::is)) {
                    return Optional.empty();
                }
                boolean isRetryable = failure.is(EtcdError.LEARNER_NOT_READY)
                        || failure.is(EtcdError.NOT_LEADER)
                        || (failure.isTransient() && !failure.is(EtcdError.NOT_ENOUGH_STARTED_MEMBERS));
                if (!isRetryable || System.nanoTime() - deadline >= 0) {
                    throw new IllegalStateException("cannot " + what + ": " + failure.getMessage(), failure);
                }
            }
            TimeUnit.MILLISECONDS.sleep(3 * POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        clients.values().forEach(Client::close);
    }
}
