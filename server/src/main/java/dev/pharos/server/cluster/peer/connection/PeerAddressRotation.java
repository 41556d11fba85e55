package dev.pharos.server.cluster.peer.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.Optional;

/** The peer URLs of a member, which are tried in turn. Thread-safe. */
final class PeerAddressRotation {
    @GuardedBy("this")
    private List<PeerUrl> urls = List.of();

    @GuardedBy("this")
    private int current;

    synchronized void replace(List<PeerUrl> newUrls) {
        if (!urls.equals(newUrls)) {
            urls = List.copyOf(newUrls);
            current = 0;
        }
    }

    synchronized Optional<PeerUrl> current() {
        return urls.isEmpty() ? Optional.empty() : Optional.of(urls.get(current));
    }

    /** Switches to the next URL, unless another caller has done so already. */
    synchronized void markFailed(PeerUrl url) {
        if (!urls.isEmpty() && urls.get(current).equals(url)) {
            current = (current + 1) % urls.size();
        }
    }
}
