package dev.pharos.server.cluster.bootstrap;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.cluster.bootstrap.Bootstrap.BootstrapSources;
import dev.pharos.server.cluster.peer.PeerClient.RemoteCluster;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * {@code --bootstrap-file}: a cluster is founded once, and a member that has lost its data never returns under its old
 * ID, because it has forgotten its votes (ADR 53).
 *
 * <pre>
 *   no data, the file exists  ->  hear from all other founders  ->  take part  ->  create the users, delete the file
 *   no data, no file          ->  wait until the operator has added a learner with these peer URLs
 * </pre>
 *
 * <p>With {@code --auto-join}, founders also wait for each other, and a member without data adds itself.
 *
 * <p>The file alone is no proof, because an operator may copy it to the machine again. Used by the starting thread.
 */
public final class OneTimeBootstrap {
    private static final long RETRY_MILLIS = 500;
    private static final long REPLAY_POLL_MILLIS = 10;
    private static final int RETRIES_PER_LOG_LINE = 60;

    /** The term of a cluster's first entries. A member that has voted, or has followed a leader, is beyond it. */
    private static final long FIRST_TERM = 1;

    private final ServerOptions options;
    private final BootstrapSources sources;
    private String waitReason = "";
    private int retries;

    public OneTimeBootstrap(ServerOptions options, BootstrapSources sources) {
        this.options = options;
        this.sources = sources;
    }

    private Optional<Path> existingFile() {
        return options.bootstrap().file().filter(Files::exists);
    }

    private boolean applies() {
        return options.bootstrap().file().isPresent() || options.bootstrap().autoJoin();
    }

    /** Reads the file, in order to report a damaged one before anything is written. */
    boolean mayFound() {
        return options.bootstrap().file().isEmpty()
                || existingFile().map(InitialUsers::read).isPresent();
    }

    /** Determines the identity of a member without data. Blocks for as long as it has none. */
    Bootstrap foundOrJoin(ClusterJoin join, Bootstrap founder) throws InterruptedException {
        Optional<RemoteCluster> remote = join.fetchRemoteCluster();
        if (mayFound()
                && remote.map(view -> AutoJoin.awaitsFounder(view, founder)).orElse(true)) {
            return founder;
        }
        while (remote.isEmpty() || !isExpected(remote.get())) {
            pause(
                    remote.isPresent()
                            ? "this member has no data; to let it join, run: pharos cluster replace "
                                    + options.member().name()
                            : "this member has no data, and no other member responds (" + join.lastFailure()
                                    + "); if a majority of the members has lost its data,"
                                    + " see docs/operate/recovery.md");
            remote = join.fetchRemoteCluster();
        }
        return join.joinAs(remote.flatMap(this::findNewLearner).orElseThrow(), remote.orElseThrow());
    }

    /** Asks a majority, because a voter that was cut off may not know that the learner has run in the meantime. */
    private boolean isExpected(RemoteCluster remote) {
        Optional<ClusterMember> self = findNewLearner(remote);
        List<ClusterMember> voters =
                remote.members().stream().filter(member -> !member.isLearner()).toList();
        Predicate<ClusterMember> agrees = voter -> sources.peerClient()
                .members(voter.peerUrls())
                .handle((view, failure) ->
                        failure == null && findNewLearner(view).equals(self))
                .join();
        return self.isPresent() && 2 * voters.stream().filter(agrees).count() > voters.size();
    }

    private Optional<ClusterMember> findNewLearner(RemoteCluster remote) {
        List<String> urls = options.member().urls().advertisePeer().stream()
                .map(Object::toString)
                .toList();
        return remote.members().stream()
                .filter(member -> member.isLearner()
                        && !member.hasStarted()
                        && member.peerUrls().equals(urls))
                .findFirst();
    }

    /**
     * Blocks until the member has applied its log again. Call it before the peer port opens: halfway through the log,
     * the member would confirm that a founder has never run.
     */
    public void awaitReplay(MemberContext member) throws InterruptedException {
        long committed = member.status().committed();
        while (applies() && member.status().applied() < committed) {
            TimeUnit.MILLISECONDS.sleep(REPLAY_POLL_MILLIS);
        }
    }

    /**
     * Blocks a new founder until all other founders have confirmed that it has never run. A majority would not do,
     * because it could consist of members that have all lost their data. Call it before the member receives Raft
     * messages.
     *
     * @throws ServerStartException if the cluster has been founded before
     */
    public void awaitOtherFounders(MemberContext member) throws InterruptedException {
        // etcdutl restores a member with its old ID and the first term, but also with its name.
        if (!applies()
                || member.status().term() > FIRST_TERM
                || member.cluster()
                        .member(member.memberId())
                        .filter(ClusterMember::hasStarted)
                        .isPresent()) {
            return;
        }
        Bootstrap founder = Bootstrap.createFounder(
                InitialMembers.of(options, sources), options.member().name());
        boolean listsOnlySome = options.bootstrap().file().isEmpty()
                && founder.identity().clusterId() != member.header().getClusterId();
        if (founder.identity().memberId() != member.memberId() || listsOnlySome) {
            // The member joins, or was restored from a backup.
            return;
        }
        for (ClusterMember other : founder.peers()) {
            if (!AutoJoin.awaitsFounder(awaitViewOf(other), founder)) {
                throw new ServerStartException(
                        "the cluster has been founded before, and this member has lost its data since; delete "
                                + options.member().dataDir()
                                + " and start the member again"
                                + (options.bootstrap().autoJoin()
                                        ? ""
                                        : ", and then run: pharos cluster replace "
                                                + options.member().name()));
            }
        }
    }

    private RemoteCluster awaitViewOf(ClusterMember other) throws InterruptedException {
        while (true) {
            try {
                return sources.peerClient().membersToJoin(other.peerUrls()).get();
            } catch (ExecutionException unreachable) {
                pause("all members must run to found the cluster, but " + other.peerUrls() + " does not respond: "
                        + CompletionCause.of(unreachable).getMessage());
            }
        }
    }

    /** Enables authentication and deletes the file, if it exists. Call it before the member serves clients. */
    public void complete(MemberContext member) throws InterruptedException {
        Optional<Path> file = existingFile();
        if (file.isEmpty()) {
            if (options.bootstrap().file().isPresent() && !member.auth().isEnabled()) {
                sources.log()
                        .error("authentication is disabled, so any client can change any key; run: etcdctl auth enable")
                        .write();
            }
            return;
        }
        while (!member.auth().isEnabled()) {
            try {
                InitialUsers.read(file.get()).create(member);
            } catch (ExecutionException failure) {
                pause("cannot create the first users: "
                        + CompletionCause.of(failure).getMessage());
            }
        }
        try {
            Files.deleteIfExists(file.get());
            PlatformFiles.syncDirectory(file.get().resolveSibling("."));
        } catch (IOException failure) {
            throw new ServerStartException(
                    "cannot delete " + file.get() + ", which may be used only once (" + failure
                            + "); delete it, and start the member again",
                    failure);
        }
    }

    private void pause(String reason) throws InterruptedException {
        if (!reason.equals(waitReason) || ++retries % RETRIES_PER_LOG_LINE == 0) {
            waitReason = reason;
            sources.log()
                    .warn("waiting to join the cluster")
                    .with("reason", reason)
                    .write();
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }
}
