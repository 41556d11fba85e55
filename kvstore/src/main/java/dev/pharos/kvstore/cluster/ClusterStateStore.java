package dev.pharos.kvstore.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds the cluster state and changes it with the applied log entries. Changed on the apply thread, read on any thread.
 */
public final class ClusterStateStore {
    /** Receives the changes for which etcd also writes to its v2 tree. */
    @FunctionalInterface
    public interface V2Listener {
        void clusterChanged(ClusterState cluster, int v2Writes);
    }

    private final ClusterPersistence rows;
    private final V2Listener v2;
    private volatile ClusterState state;

    public ClusterStateStore(ClusterState start, ClusterPersistence rows, V2Listener v2) {
        this.v2 = v2;
        this.state = start;
        this.rows = rows;
    }

    public ClusterState state() {
        return state;
    }

    public void put(ClusterMember member) {
        Map<Long, ClusterMember> members = new HashMap<>(state.members());
        members.put(member.id(), member);
        state = new ClusterState(members, state.removed(), state.version(), state.downgrade());
        rows.save(member);
        v2.clusterChanged(state, 1);
    }

    /** Sets the name and client URLs that a member has published. Does nothing if the member has been removed. */
    public void publish(long id, String name, List<String> clientUrls) {
        state.member(id).ifPresent(member -> put(member.withAttributes(name, clientUrls)));
    }

    public void remove(long id) {
        Map<Long, ClusterMember> members = new HashMap<>(state.members());
        members.remove(id);
        Set<Long> removed = new HashSet<>(state.removed());
        removed.add(id);
        state = new ClusterState(members, removed, state.version(), state.downgrade());
        rows.deleteMember(id);
        v2.clusterChanged(state, 2);
    }

    public void setVersion(String version) {
        state = new ClusterState(state.members(), state.removed(), version, state.downgrade());
        rows.saveVersion(version);
        v2.clusterChanged(state, 1);
    }

    /** Starts a downgrade of the cluster, or cancels it with {@link DowngradeTarget#NONE}. */
    public void setDowngrade(DowngradeTarget downgrade) {
        state = new ClusterState(state.members(), state.removed(), state.version(), downgrade);
        rows.saveDowngrade(downgrade);
    }

    /** Stores the cluster membership. Changes become durable together with the log entry that made them. */
    public interface ClusterPersistence {
        void save(ClusterMember member);

        void deleteMember(long id);

        void saveVersion(String version);

        void saveDowngrade(DowngradeTarget downgrade);
    }
}
