package dev.pharos.server.embedded;

import com.google.protobuf.ByteString;
import dev.pharos.server.KvServer;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.wire.Internal;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseStatus;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster of real servers that run inside this JVM, for tests and experiments. The servers listen on free ports of
 * the loopback interface, and store their data in a directory that the caller chooses.
 *
 * <p>A single-member cluster can be started again from its directory. A larger cluster cannot, because its members know
 * each other by their ports, and a new cluster would use different ports. Instead, stop and start the members
 * individually.
 *
 * <p>If the flags include {@code --cert-file} or {@code --auto-tls}, the client URLs use https. The corresponding peer
 * flags have the same effect on the peer URLs.
 *
 * <p>Applications use the class of the same name in {@code pharos-test-server}, which calls this class by reflection.
 */
public final class LocalCluster implements AutoCloseable {
    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);
    private static final long TIMEOUT_SECONDS = 60;
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final List<LocalServer> members;

    private LocalCluster(List<LocalServer> members) {
        this.members = new CopyOnWriteArrayList<>(members);
    }

    /**
     * Starts a single-member cluster and blocks until it serves requests.
     *
     * @param dataDir the data directory. If it already contains data, the server uses that data.
     * @param flags more command-line flags
     */
    public static LocalCluster start(Path dataDir, String... flags) throws InterruptedException {
        LocalMemberAddress address =
                LocalMemberAddress.allocate(List.of("default"), flags).get(0);
        return startMembers(List.of(new LocalServer(address, dataDir, flags(List.of(address), flags))));
    }

    /**
     * Starts a cluster and blocks until all members serve requests.
     *
     * @param dataDir the parent of the members' data directories; must be empty
     * @param members the number of members
     * @param flags more command-line flags, for all members
     */
    public static LocalCluster start(Path dataDir, int members, String... flags) throws InterruptedException {
        List<LocalMemberAddress> addresses = LocalMemberAddress.allocate(
                IntStream.range(0, members).mapToObj(number -> "m" + number).toList(), flags);
        return startMembers(addresses.stream()
                .map(address -> new LocalServer(address, dataDir.resolve(address.name()), flags(addresses, flags)))
                .toList());
    }

    private static List<String> flags(List<LocalMemberAddress> founders, String... more) {
        return Stream.concat(Stream.of(LocalMemberAddress.initialCluster(founders)), Stream.of(more))
                .toList();
    }

    private static LocalCluster startMembers(List<LocalServer> members) throws InterruptedException {
        try {
            startAll(members);
        } catch (RuntimeException | InterruptedException failure) {
            members.forEach(LocalServer::stop);
            throw failure;
        }
        return new LocalCluster(members);
    }

    /**
     * Starts the members in parallel, because no member serves without a quorum. If a member can't start, the others
     * are interrupted.
     */
    private static void startAll(List<LocalServer> members) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(members.size());
        try {
            CompletionService<LocalServer> starts = new ExecutorCompletionService<>(threads);
            for (LocalServer member : members) {
                starts.submit(() -> {
                    member.start();
                    return member;
                });
            }
            for (int started = 0; started < members.size(); started++) {
                starts.take().get();
            }
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause
                    ? cause
                    : new ServerStartException("a member did not start: " + failed.getCause(), failed);
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    /**
     * Creates an additional member without starting it. Add the member's peer URL to the cluster, and then start the
     * member.
     *
     * @param dataDir the data directory of the new member
     * @param flags more command-line flags
     */
    public LocalServer newMember(Path dataDir, String... flags) {
        LocalMemberAddress own = LocalMemberAddress.allocate(List.of("m" + members.size()), flags)
                .get(0);
        List<LocalMemberAddress> all = Stream.concat(members.stream().map(LocalServer::address), Stream.of(own))
                .toList();
        List<String> joining = Stream.concat(flags(all, flags).stream(), Stream.of("--initial-cluster-state=existing"))
                .toList();
        LocalServer added = new LocalServer(own, dataDir, joining);
        members.add(added);
        return added;
    }

    /** Returns the member with the given zero-based index. */
    public LocalServer member(int number) {
        return members.get(number);
    }

    public List<LocalServer> members() {
        return List.copyOf(members);
    }

    /**
     * Returns the leader, once all running members agree on it. Blocks for up to a minute.
     *
     * @throws IllegalStateException if they don't agree in time
     */
    public LocalServer leader() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        Optional<LocalServer> leader = agreedLeader();
        while (leader.isEmpty()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("the running members did not agree on a leader within a minute");
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            leader = agreedLeader();
        }
        return leader.get();
    }

    private Optional<LocalServer> agreedLeader() {
        List<LocalServer> running = running();
        List<Long> leaders = running.stream()
                .map(member -> member.server().leader())
                .distinct()
                .toList();
        return leaders.size() == 1
                ? running.stream()
                        .filter(member -> member.server().memberId() == leaders.get(0))
                        .findAny()
                : Optional.empty();
    }

    /** Returns the running members other than the leader. Like {@link #leader}, this method waits for a leader. */
    public List<LocalServer> followers() {
        LocalServer leader = leader();
        return running().stream().filter(member -> member != leader).toList();
    }

    private List<LocalServer> running() {
        return members.stream().filter(LocalServer::isRunning).toList();
    }

    /** Returns the client URL of the first member, as {@code http://host:port}. */
    public String clientUrl() {
        return member(0).clientUrl();
    }

    /** Returns the client address of the first member, as {@code host:port}. */
    public String endpoint() {
        return member(0).endpoint();
    }

    /** Returns the peer URL of the first member. */
    public String peerUrl() {
        return member(0).peerUrl();
    }

    /**
     * The first member.
     *
     * @hidden
     */
    @Internal
    public KvServer server() {
        return member(0).server();
    }

    /**
     * Revokes all leases and deletes all keys. This method requires a cluster without TLS and without authentication.
     */
    public void clear() {
        ManagedChannel channel = NettyChannelBuilder.forTarget(leader().endpoint())
                .usePlaintext()
                .build();
        try {
            DeleteRangeRequest everything = DeleteRangeRequest.newBuilder()
                    .setKey(FIRST_KEY)
                    .setRangeEnd(FIRST_KEY)
                    .build();
            LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
            for (LeaseStatus lease :
                    leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
                leases.leaseRevoke(
                        LeaseRevokeRequest.newBuilder().setID(lease.getID()).build());
            }
            KVGrpc.newBlockingStub(channel).deleteRange(everything);
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * Stops all members.
     *
     * @throws IllegalStateException if a member had failed on its own
     */
    @Override
    public void close() {
        List<Throwable> failures = new ArrayList<>();
        for (LocalServer member : running()) {
            member.stop();
            member.failure().ifPresent(failures::add);
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException("a member failed", failures.get(0));
        }
    }
}
