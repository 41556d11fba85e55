package dev.pharos.recipes.internal.contention;

import dev.pharos.client.Client;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.List;

/** Creates positions that need no server, because Lincheck cannot control a client's network thread. */
public final class OfflinePositions {
    private OfflinePositions() {}

    /** Returns a position of a closed client. Its requests fail immediately, on the calling thread. */
    public static QueuePosition create(String key) {
        Client client = Client.builder()
                .endpoints(List.of("127.0.0.1:1"))
                .callbackExecutor(Runnable::run)
                .build();
        client.close();
        Session session = Session.openRecovering(client, Duration.ofSeconds(10));
        return QueuePosition.create(session, null, List.of(key), session.newFence(List.of()));
    }
}
