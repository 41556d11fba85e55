package dev.pharos.discovery.etcdnaming;

import dev.pharos.client.Client;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * An address that this program keeps registered for Go programs.
 *
 * <p><b>Guarantee.</b> While this program runs and reaches the cluster, its address is registered: even after its lease
 * was lost, the whole cluster was down, or someone deleted the key.
 *
 * <p><b>Limit.</b> Clients notice the death of a program one TTL after its last keep-alive.
 *
 * <p>Thread-safe.
 */
public final class EtcdNamingRegistration implements AutoCloseable {
    private final String name;
    private final Session session;
    private final PersistentKey key;

    /**
     * Starts the registration. It replaces an existing key: no other program can listen at the same address, so the one
     * that wrote it is gone.
     */
    EtcdNamingRegistration(Client client, String name, Bytes value, Duration ttl) {
        this.name = name;
        this.session = Session.openRecovering(client, ttl);
        this.key = PersistentKey.takeOver(session, Bytes.fromUtf8(name), value);
    }

    /** Completes when the address is written, with the revision of the write. */
    public CompletableFuture<Long> registered() {
        return key.whenPresent();
    }

    /**
     * Deletes the key. Clients are notified at once, but may have just started a call: keep serving for a moment.
     * Idempotent.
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
