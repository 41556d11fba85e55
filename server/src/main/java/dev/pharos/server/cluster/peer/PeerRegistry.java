package dev.pharos.server.cluster.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.server.cluster.peer.connection.PeerConnectionContext;
import dev.pharos.server.cluster.peer.connection.PeerConnections;
import dev.pharos.server.cluster.peer.connection.PeerListener;
import dev.pharos.server.cluster.peer.connection.PeerUrl;
import dev.pharos.server.network.http.CompleteHttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The members of the cluster and the connections to each of them. Thread-safe; nothing blocks. */
final class PeerRegistry {
    /** Senders that are not in the local member list yet: as many as may join at once, and a few more. */
    private static final int MAX_UNKNOWN_PEERS = 16;

    private final PeerConnectionContext context;
    private volatile KnownPeers state = new KnownPeers(Map.of(), Map.of(), Set.of());

    @GuardedBy("this")
    private boolean closed;

    /**
     * An immutable snapshot of the registry.
     *
     * @param unknownPeers the senders that have contacted this member but aren't known as members yet
     */
    private record KnownPeers(
            Map<Long, PeerConnections> members, Map<Long, PeerConnections> unknownPeers, Set<Long> removed) {
        KnownPeers {
            members = Map.copyOf(members);
            unknownPeers = Map.copyOf(unknownPeers);
            removed = Set.copyOf(removed);
        }
    }

    PeerRegistry(PeerConnectionContext context) {
        this.context = context;
    }

    Optional<PeerConnections> member(long id) {
        return Optional.ofNullable(state.members().get(id));
    }

    /**
     * The connections for sending to a member, or to an unknown peer that has sent its peer URLs; null if there are
     * none.
     */
    @Nullable
    PeerConnections connectionsTo(long id) {
        KnownPeers current = state;
        PeerConnections member = current.members().get(id);
        return member == null ? current.unknownPeers().get(id) : member;
    }

    /**
     * The member ID under which events about a sender are reported; 0 for an unknown sender without peer URLs. Metrics
     * keep every ID that they have seen, and a sender could use arbitrary IDs.
     */
    long reportedId(long id) {
        return connectionsTo(id) == null ? 0 : id;
    }

    boolean isRemoved(long id) {
        return state.removed().contains(id);
    }

    /** Returns the response to a received message that must not reach the Raft node; empty if it may. */
    Optional<CompleteHttpResponse> rejection(RaftMessage message) {
        if (isRemoved(message.from())) {
            return Optional.of(
                    CompleteHttpResponse.json(403, "{\"message\":\"cannot process message from removed member\"}"));
        }
        return message.to() == context.self().id()
                ? Optional.empty()
                : Optional.of(CompleteHttpResponse.error(500, "error processing raft message"));
    }

    synchronized void update(Map<Long, List<String>> addresses, Set<Long> removed) {
        if (closed) {
            return;
        }
        KnownPeers before = state;
        Map<Long, PeerConnections> members = new HashMap<>();
        addresses.forEach((id, urls) -> {
            if (id != context.self().id()) {
                members.put(id, connectOrUpdate(id, before.members().get(id), parseUrls(id, urls, context.listener())));
            }
        });
        Map<Long, PeerConnections> unknownPeers = new HashMap<>(before.unknownPeers());
        unknownPeers.keySet().removeAll(members.keySet());
        unknownPeers.keySet().removeAll(removed);
        state = new KnownPeers(members, unknownPeers, removed);
        closeMissing(before.members(), members);
        closeMissing(before.unknownPeers(), unknownPeers);
    }

    private PeerConnections connectOrUpdate(long id, @Nullable PeerConnections existing, List<PeerUrl> urls) {
        if (existing == null) {
            return PeerConnections.open(context, id, urls);
        }
        existing.updateUrls(urls);
        return existing;
    }

    private static void closeMissing(Map<Long, PeerConnections> before, Map<Long, PeerConnections> after) {
        before.forEach((id, peer) -> {
            if (!after.containsKey(id)) {
                peer.close();
            }
        });
    }

    /** Returns the valid URLs, and reports the others. */
    static List<PeerUrl> parseUrls(long id, List<String> texts, PeerListener listener) {
        List<PeerUrl> urls = new ArrayList<>();
        for (String text : texts) {
            try {
                urls.add(PeerUrl.parse(text));
            } catch (IllegalArgumentException invalid) {
                // The member may have another peer URL. If it has none, its connections report that.
                listener.invalidPeerUrl(id, String.valueOf(invalid.getMessage()));
            }
        }
        return urls;
    }

    /** Remembers the peer URLs of a sender that may be a new member, so that the Raft node can respond to it. */
    synchronized void addUnknownPeer(long id, List<String> texts) {
        KnownPeers before = state;
        boolean isNew = !before.members().containsKey(id)
                && !before.unknownPeers().containsKey(id)
                && !before.removed().contains(id)
                && id != context.self().id();
        if (closed || !isNew || texts.isEmpty() || before.unknownPeers().size() >= MAX_UNKNOWN_PEERS) {
            return;
        }
        List<PeerUrl> urls = parseUrls(id, texts, context.listener());
        if (!urls.isEmpty()) {
            Map<Long, PeerConnections> unknownPeers = new HashMap<>(before.unknownPeers());
            unknownPeers.put(id, PeerConnections.withoutStreams(context, id, urls));
            state = new KnownPeers(before.members(), unknownPeers, before.removed());
        }
    }

    void forEach(Consumer<PeerConnections> action) {
        KnownPeers current = state;
        current.members().values().forEach(action);
        current.unknownPeers().values().forEach(action);
    }

    synchronized void close() {
        closed = true;
        forEach(PeerConnections::abort);
        state = new KnownPeers(Map.of(), Map.of(), state.removed());
    }
}
