package dev.pharos.shedlock;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * A lock provider that stores ShedLock's locks in Pharos or etcd.
 *
 * <pre>{@code
 * @Bean
 * LockProvider lockProvider(Client client) {
 *     return new PharosLockProvider(client);
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> This provider gives the same guarantee as ShedLock's JDBC provider. A lock is held until it is
 * unlocked and {@code lockAtLeastFor} has passed, or until {@code lockAtMostFor} has passed. Neither duration depends
 * on whether the application keeps running, or on leader elections in the cluster. Locks can be extended. If the
 * cluster does not respond, a call throws {@link LockException}, so an empty result of {@code lock} always means that
 * the lock is already held.
 *
 * <p><b>Limits.</b> As with every ShedLock provider, the clocks of the instances must be synchronized, and a job that
 * runs for longer than {@code lockAtMostFor} loses its lock without noticing. These locks and a {@code DistributedLock}
 * do not exclude each other.
 *
 * <p>Each lock is stored as one key, whose value is the expiry time of the lock followed by its holder. This class is
 * thread-safe.
 */
public final class PharosLockProvider implements ExtensibleLockProvider {
    private final Client client;
    private final String prefix;

    /**
     * Creates a provider whose locks belong to the client's application. Its keys are {@code apps/APP/shedlock/NAME},
     * or {@code shedlock/NAME} if the client has no {@linkplain Client#application application}.
     */
    public PharosLockProvider(Client client) {
        this(
                client,
                client.application()
                                .map(name -> new ApplicationKeys(name).prefix())
                                .orElse("") + "shedlock/");
    }

    /**
     * Creates a provider that stores its locks under the given prefix.
     *
     * @param prefix the string that precedes the name of a lock in its key. Only providers with the same prefix share
     *     locks.
     */
    public PharosLockProvider(Client client, String prefix) {
        this.client = client;
        this.prefix = prefix;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        KeyLock lock = new KeyLock(configuration, Utils.getHostname() + " " + UUID.randomUUID());
        return lock.write(current -> current.isPresent() && !lock.hasExpired(current.get()) ? current : lock.held());
    }

    /** One acquisition. Its holder is unique, so it never changes the lock of a successor. */
    private final class KeyLock extends AbstractSimpleLock {
        private final String key;
        private final String holder;

        KeyLock(LockConfiguration configuration, String holder) {
            super(configuration);
            this.key = prefix + configuration.getName();
            this.holder = holder;
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            KeyLock lock = new KeyLock(extended, holder);
            return lock.write(current -> isOwn(current) && !hasExpired(current.orElseThrow()) ? lock.held() : current);
        }

        @Override
        protected void doUnlock() {
            Instant end = lockConfiguration.getLockAtLeastUntil();
            Optional<String> unlocked = end.isAfter(ClockProvider.now()) ? heldUntil(end) : Optional.empty();
            write(current -> isOwn(current) ? unlocked : current);
        }

        /** Changes the key atomically. Returns this lock if the key then says that it is held. */
        Optional<SimpleLock> write(UnaryOperator<Optional<String>> change) {
            try {
                // An interrupt would not stop the write, and so would leave the lock without a holder.
                Optional<String> value = Futures.awaitUninterruptibly(
                        DistributedAtomicValue.ofString(client, key).computeAsync(change));
                return value.equals(held()) ? Optional.of(this) : Optional.empty();
            } catch (CallFailedException | WriteConflictException failure) {
                throw new LockException("cannot update the lock " + key + ": " + failure.getMessage(), failure);
            }
        }

        Optional<String> held() {
            return heldUntil(lockConfiguration.getLockAtMostUntil());
        }

        private Optional<String> heldUntil(Instant end) {
            return Optional.of(end + " " + holder);
        }

        private boolean isOwn(Optional<String> value) {
            return value.isPresent() && value.get().endsWith(" " + holder);
        }

        boolean hasExpired(String value) {
            try {
                return !Instant.parse(value.split(" ", 2)[0]).isAfter(ClockProvider.now());
            } catch (DateTimeParseException foreign) {
                throw new LockException(
                        "the value of " + key + " is not a lock; delete the key, or configure a different prefix",
                        foreign);
            }
        }
    }
}
