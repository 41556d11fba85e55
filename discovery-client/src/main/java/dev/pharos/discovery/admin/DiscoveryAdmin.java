package dev.pharos.discovery.admin;

import com.google.common.base.Suppliers;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.Leases;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.recipes.InvalidValueException;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Administrative operations that override the status and weight of instances and change the settings of services.
 * Consumers that are connected to the registry apply a change immediately. Concurrent changes to the same key are
 * merged, so no change is lost.
 *
 * <p>This class is thread-safe. Each call blocks until the registry responds.
 */
public final class DiscoveryAdmin {
    private static final int MAX_ATTEMPTS = 20;

    private final Kv kv;
    private final Leases leases;
    private final DiscoveryKeys keys;

    public DiscoveryAdmin(Kv kv, Leases leases, DiscoveryKeys keys) {
        this.kv = kv;
        this.leases = leases;
        this.keys = keys;
    }

    /**
     * Overrides the values that an instance registered, until {@link #clearOverride} is called. If an earlier override
     * set values that the new override does not set, those values remain in effect. An override of only the weight
     * expires together with an earlier override of the status.
     *
     * @return the revision at which the override takes effect
     */
    public long override(String service, String id, InstanceOverride override) {
        return override(service, id, override, Optional.empty());
    }

    /**
     * Overrides the values that an instance registered, for a limited time. An earlier override of the weight expires
     * together with the new override.
     *
     * @param time how long the override lasts, in whole seconds
     * @throws IllegalStateException if the override sets only the weight, and would end an override of the status
     */
    public long override(String service, String id, InstanceOverride override, Duration time) {
        return override(service, id, override, Optional.of(Suppliers.memoize(() -> leases.grant(time))));
    }

    private long override(String service, String id, InstanceOverride override, Optional<Supplier<Long>> lease) {
        return update(keys.key(service, KeyType.OVERRIDE, id), (key, previous) -> {
            InstanceOverride next = previous.map(pair -> DiscoveryJsonCodec.decodeOverride(pair.value()))
                    .map(override::withDefaultsFrom)
                    .orElse(override);
            boolean keepsStatus = override.status().isEmpty() && next.status().isPresent();
            if (keepsStatus && lease.isPresent()) {
                throw new IllegalStateException(service + "/" + id + " was set to "
                        + next.status().get().text()
                        + ", which would expire together with the weight; set the weight without a time limit");
            }
            Put put = Put.of(key, DiscoveryJsonCodec.encode(next));
            return keepsStatus
                    ? put.keepLease()
                    : put.withLease(lease.map(Supplier::get).orElse(0L));
        });
    }

    /** Removes the override of an instance, and returns whether an override existed. */
    public boolean clearOverride(String service, String id) {
        return kv.delete(keys.key(service, KeyType.OVERRIDE, id)).deleted() > 0;
    }

    /** Changes the settings of a service. If no setting is left, the key is deleted. */
    public void updateSettings(String service, UnaryOperator<ServiceSettings> update) {
        update(keys.settingsKey(service), (key, previous) -> {
            ServiceSettings next = update.apply(previous.map(pair -> DiscoveryJsonCodec.decodeSettings(pair.value()))
                    .orElse(ServiceSettings.EMPTY));
            return next.values().isEmpty()
                    ? Delete.key(key)
                    : Put.of(key, DiscoveryJsonCodec.encode(DiscoveryJsonCodec.requireReadable(next)));
        });
    }

    private long update(String name, BiFunction<Bytes, Optional<KeyValue>, Operation> change) {
        Bytes key = Bytes.fromUtf8(name);
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            Optional<KeyValue> previous = kv.get(key);
            Compare unchanged = previous.map(Compare::unchanged).orElseGet(() -> Compare.absent(key));
            Operation operation;
            try {
                operation = change.apply(key, previous);
            } catch (MalformedValueException malformed) {
                throw new InvalidValueException(name + ": " + malformed.getMessage(), malformed.getCause());
            }
            TxnResult result = kv.commit(Txn.when(unchanged).then(operation));
            if (result.succeeded()) {
                return result.revision();
            }
        }
        throw new WriteConflictException(List.of(key), MAX_ATTEMPTS);
    }

    @Override
    public String toString() {
        return "DiscoveryAdmin of " + keys.rootPrefix();
    }
}
