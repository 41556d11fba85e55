package dev.pharos.discovery.etcdnaming;

import dev.pharos.client.Client;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * An address that this application keeps registered for Go clients.
 *
 * <p><b>Guarantee.</b> The address is registered as long as this application runs and can reach the cluster. The
 * registration is restored if its lease is lost, if the whole cluster was down, or if another client deletes the key.
 *
 * <p><b>Limit.</b> Clients notice that an application has crashed one TTL after its last keep-alive.
 *
 * <p>This class is thread-safe.
 */
public final class EtcdNamingRegistration implements AutoCloseable {
    private final String name;
    private final Session session;
    private final PersistentKey key;

    /**
     * Starts the registration. It replaces an existing key: no other process can listen on the same address, so the
     * process that wrote the key is gone.
     */
    EtcdNamingRegistration(Client client, String name, Bytes value, Duration ttl) {
        this.name = name;
        this.session = Session.openRecovering(client, ttl);
        this.key = PersistentKey.takeOver(session, Bytes.fromUtf8(name), value);
    }

    /** Returns a future that completes with the revision of the write when the address has been written. */
    public CompletableFuture<Long> registered() {
        return key.whenPresent();
    }

    /**
     * Deletes the key. Clients are notified immediately, but they may have just started a call, so keep serving
     * requests for a moment. This method is idempotent.
     */
    @Override
    public void close() {
        key.close();
        session.close();
    }

    @Override
    public String toString() {
        return "EtcdNamingRegistration of " + name + ": " + key.state();
    }
}
