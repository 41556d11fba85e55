package dev.pharos.server.cluster.bootstrap;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerClient.RemoteCluster;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.observation.log.ServerLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Prevents a member that was restored from a backup from joining members that were not. Their logs begin with the same
 * entries, so the member would receive the remaining entries and apply most of them a second time. Used by the starting
 * thread, until the member has reached its cluster once.
 */
public final class RestoreCheck {
    private static final long RETRY_INTERVAL_MILLIS = 200;
    private static final int ATTEMPTS_PER_LOG_LINE = 50;

    private final Optional<RestoredFromBackup> restored;
    private final ServerOptions options;
    private final DataDir dir;
    private final PeerClient others;
    private final ServerLog log;

    public RestoreCheck(ServerOptions options, DataDir dir, PeerClient others, ServerLog log) {
        boolean isAlone = options.member().forceNewCluster();
        this.restored = isAlone ? Optional.empty() : dir.restored();
        this.options = options;
        this.dir = dir;
        this.others = others;
        this.log = log;
    }

    /**
     * Asks the other members once. Members that don't respond are ignored.
     *
     * @throws ServerStartException if one of them was not restored from the same backup
     */
    public void checkPeers() throws InterruptedException {
        if (restored.isPresent()) {
            compareWithPeers(restored.get());
        }
    }

    /**
     * Blocks until another member of the same restored cluster has responded. This member couldn't serve without the
     * others anyway.
     */
    public void awaitRestoredPeer() throws InterruptedException {
        if (restored.isEmpty() || restored.get().members().size() == 1) {
            return;
        }
        for (int attempts = 0; !compareWithPeers(restored.get()); attempts++) {
            if (attempts % ATTEMPTS_PER_LOG_LINE == 0) {
                log.info("waiting for another member, to verify that it was restored from the same backup")
                        .with("members", restored.get().members().toString())
                        .write();
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL_MILLIS);
        }
    }

    /** Queries all other members and checks their responses. Returns whether any member responded. */
    private boolean compareWithPeers(RestoredFromBackup backup) throws InterruptedException {
        List<CompletableFuture<RemoteCluster>> requests = new ArrayList<>();
        for (ClusterMember member : backup.members()) {
            if (member.id() != backup.identity().memberId()) {
                requests.add(others.members(member.peerUrls()));
            }
        }
        List<RemoteCluster> responses = new ArrayList<>();
        for (CompletableFuture<RemoteCluster> request : requests) {
            try {
                responses.add(request.get());
            } catch (ExecutionException noResponse) {
                // The responses of the other members decide.
            }
        }
        responses.removeIf(remote -> remote.members().isEmpty());
        responses.forEach(remote -> requireSameBackup(backup, remote));
        return !responses.isEmpty();
    }

    /**
     * A member publishes its client URLs once it serves, so a peer that has these URLs has a record of this member from
     * before the restore.
     */
    private void requireSameBackup(RestoredFromBackup backup, RemoteCluster remote) {
        ClusterMember self = backup.members().stream()
                .filter(member -> member.id() == backup.identity().memberId())
                .findFirst()
                .orElseThrow();
        if (remote.clusterId() != backup.identity().clusterId()) {
            throw conflict(self, remote, "belong to another cluster, " + Long.toHexString(remote.clusterId()));
        }
        if (remote.member(self.id())
                .filter(known -> !known.clientUrls().isEmpty())
                .isPresent()) {
            throw conflict(self, remote, "have a record of this member from before the restore");
        }
    }

    private ServerStartException conflict(ClusterMember self, RemoteCluster remote, String reason) {
        Optional<Long> formerId = remote.members().stream()
                .filter(member -> member.peerUrls().equals(self.peerUrls()))
                .map(ClusterMember::id)
                .findFirst();
        return new ServerStartException("the data in " + dir.root()
                + " was restored from a backup, but the other members were not restored from the same backup: they "
                + reason + ". " + RejoinAdvice.of(options, formerId) + ". To restore the whole cluster instead,"
                + " stop all members, restore the backup on each member, and start them again");
    }
}
