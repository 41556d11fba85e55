package dev.pharos.server.cluster.bootstrap;

import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.cluster.InitialCluster;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.cluster.UrlListComparison;
import dev.pharos.kvstore.cluster.UrlListComparison.HostResolver;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.MembershipChange.Transition;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.BootstrapOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.SrvResolver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The identity of this member and how it starts. An existing log determines the identity, and the initial-cluster
 * options no longer matter. Without a log the options decide; when joining a running cluster, the members of that
 * cluster decide.
 *
 * @param founders the first entries of a new cluster; empty if there is a log, and for a member that joins
 * @param members the peers to connect to until this member has applied the cluster's membership
 */
public record Bootstrap(LogIdentity identity, List<MembershipChange> founders, List<ClusterMember> members) {
    public static Bootstrap of(MemberStorage storage, ServerOptions options, BootstrapSources sources)
            throws InterruptedException {
        Optional<LogIdentity> known = storage.identity();
        return known.isPresent() ? new Bootstrap(known.get(), List.of(), List.of()) : withoutLog(options, sources);
    }

    /**
     * Returns the bootstrap for a member whose store is open. If an earlier first start was interrupted, the log only
     * identifies the member. Then a founder proposes the first entries again, which a log that has entries ignores, and
     * a joining member asks again for the addresses of its peers. If no peer responds, the member starts without the
     * addresses, because the peers connect to it.
     *
     * @param cluster the cluster as this member has applied it
     */
    public Bootstrap resumed(ClusterState cluster, ServerOptions options, BootstrapSources sources)
            throws InterruptedException {
        // Discovery by token waits for all founders, however long they take, so it isn't repeated.
        boolean isRepeatable = options.bootstrap().discovery().endpoints().isEmpty();
        if (!isRestart() || !cluster.members().isEmpty() || !isRepeatable) {
            return this;
        }
        try {
            InitialMembers initialMembers = InitialMembers.of(options, sources);
            String name = options.member().name();
            Bootstrap founding = options.bootstrap().state() == BootstrapOptions.ClusterState.NEW
                    ? repeatFounding(initialMembers, name)
                    : this;
            return founding.founders.isEmpty()
                    ? repeatJoin(new ClusterJoin(initialMembers.cluster(), name, sources))
                    : founding;
        } catch (ServerStartException | ClusterDiscoveryException outdated) {
            // The initial-cluster options may be out of date by now, and an existing log doesn't need them.
            return this;
        }
    }

    private Bootstrap repeatFounding(InitialMembers initialMembers, String name) {
        Bootstrap founding = createFounder(initialMembers, name);
        return founding.identity.equals(identity) ? new Bootstrap(identity, founding.founders, List.of()) : this;
    }

    private Bootstrap repeatJoin(ClusterJoin join) throws InterruptedException {
        return join.fetchRemoteCluster()
                .filter(view -> view.clusterId() == identity.clusterId())
                .filter(view -> view.member(identity.memberId()).isPresent())
                .map(view -> new Bootstrap(identity, List.of(), view.members()))
                .orElse(this);
    }

    /** Determines the identity of a member that has no log. */
    static Bootstrap withoutLog(ServerOptions options, BootstrapSources sources) throws InterruptedException {
        InitialMembers initialMembers = InitialMembers.of(options, sources);
        InitialCluster cluster = initialMembers.cluster();
        String name = options.member().name();
        boolean isNew = options.bootstrap().state() == BootstrapOptions.ClusterState.NEW;
        Optional<String> mismatch = isNew
                ? cluster.findMismatch(
                        name, options.member().urls().advertisePeer(), sources.newUrlComparison()::difference)
                : cluster.findMismatch(name);
        if (mismatch.isPresent()) {
            throw new ServerStartException(mismatch.get());
        }
        ClusterJoin join = new ClusterJoin(cluster, name, sources);
        OneTimeBootstrap once = new OneTimeBootstrap(options, sources);
        if (options.bootstrap().autoJoin()) {
            Optional<Bootstrap> founder =
                    isNew && once.mayFound() ? Optional.of(createFounder(initialMembers, name)) : Optional.empty();
            return new AutoJoin(options, sources).joinOrFound(join, founder);
        }
        if (options.bootstrap().file().isPresent()) {
            return once.foundOrJoin(join, createFounder(initialMembers, name));
        }
        if (!isNew) {
            return join.run();
        }
        Bootstrap founder = createFounder(initialMembers, name);
        rejectRepeatedBootstrap(founder.identity.memberId(), join);
        return founder;
    }

    /** Creates the first entries. All founders create the same list, because they order it by member ID. */
    static Bootstrap createFounder(InitialMembers initial, String name) {
        Map<Long, ClusterMember> byId = new TreeMap<>(Long::compareUnsigned);
        long self = 0;
        for (Map.Entry<String, List<ServerUrl>> member :
                initial.cluster().members().entrySet()) {
            List<String> urls =
                    member.getValue().stream().map(ServerUrl::toString).toList();
            long id = ClusterIds.forInitialMember(urls, initial.token());
            if (byId.put(id, ClusterMember.voter(id, urls)) != null) {
                throw new ServerStartException("member " + member.getKey()
                        + " of the initial cluster has the same peer URLs as another member: " + urls);
            }
            self = member.getKey().equals(name) ? id : self;
        }
        LogIdentity identity = new LogIdentity(self, ClusterIds.forCluster(byId.keySet()));
        List<ClusterMember> members = List.copyOf(byId.values());
        return new Bootstrap(
                identity, members.stream().map(Bootstrap::additionOf).toList(), members);
    }

    /**
     * Rejects a second bootstrap of the cluster: a member that lost its disk has lost its votes, so it must not return
     * with the same identity.
     */
    private static void rejectRepeatedBootstrap(long self, ClusterJoin others) throws InterruptedException {
        boolean started = others.fetchRemoteCluster()
                .flatMap(view -> view.member(self))
                .filter(member -> !member.clientUrls().isEmpty())
                .isPresent();
        if (started) {
            throw new ServerStartException("member " + Long.toHexString(self) + " has already been bootstrapped");
        }
    }

    /** Whether this member has run before and so has data. */
    public boolean isRestart() {
        return members.isEmpty();
    }

    /**
     * Checks that a member with this state may start again.
     *
     * @param cluster the cluster as this member has applied it
     * @throws ServerStartException if the member was removed, or is older than the cluster version allows
     */
    public void requireStartable(ClusterState cluster) {
        if (cluster.removed().contains(identity.memberId())) {
            throw new ServerStartException(MemberRemovedException.TEXT);
        }
        if (!cluster.version().isEmpty() && EtcdVersions.isBelow(EtcdVersions.CLUSTER, cluster.version())) {
            throw new ServerStartException(
                    "invalid downgrade; server version is lower than determined cluster version: " + EtcdVersions.SERVER
                            + " is lower than " + cluster.version());
        }
    }

    /** The peers that are known before the first entry is applied. */
    public List<ClusterMember> peers() {
        return members.stream()
                .filter(member -> member.id() != identity.memberId())
                .toList();
    }

    private static MembershipChange additionOf(ClusterMember member) {
        return new MembershipChange(
                Transition.AUTO,
                List.of(new Step(StepKind.ADD_VOTER, member.id())),
                Payload.utf8(MemberJson.write(member)));
    }

    /**
     * Where a member without a log can look up its cluster: other members, DNS records and host names.
     *
     * @param timeout for resolving host names
     */
    public record BootstrapSources(
            PeerClient peerClient, SrvResolver srvResolver, HostResolver hosts, Duration timeout, ServerLog log) {
        private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

        public static BootstrapSources of(PeerClient peerClient, ServerLog log) {
            return new BootstrapSources(
                    peerClient, SrvResolver.fromSystemProperty(), HostResolver.SYSTEM, DEFAULT_TIMEOUT, log);
        }

        /** Starts a comparison of peer URLs; its timeout begins now. */
        UrlListComparison newUrlComparison() {
            return new UrlListComparison(hosts, timeout);
        }
    }

    /** This member was removed from the cluster. Its data directory can't be used again. */
    public static final class MemberRemovedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public static final String TEXT = "the member has been permanently removed from the cluster";

        public MemberRemovedException() {
            super(TEXT, null, false, false);
        }
    }
}
