package dev.pharos.formats.internal;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.value.Bytes;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The limits of a user, an address or a prefix. A quota is stored as a JSON object of numbers in the key {@code
 * pharos.quotas/KIND/NAME}. Immutable.
 */
public record Quota(Subject subject, Map<Limit, Long> limits) {
    public static final Bytes KEYS = Bytes.fromUtf8("pharos.quotas/");

    /** The maximum number of quotas. Members ignore any further quotas. */
    public static final int MAX_COUNT = 1000;

    private static final int MAX_BYTES = 1024;

    /** The entry of a key in the index and in its lease, without the name. */
    private static final int KEY_OVERHEAD_BYTES = 96;

    /** An eighth of the default store, and a third of the memory that the default heap has for keys. */
    private static final Map<Limit, Long> DEFAULT_SIZE =
            Map.of(Limit.BYTES, 256L << 20, Limit.KEYS, 200_000L, Limit.KEY_MEMORY, 32L << 20);

    /** The resources that a quota can limit. */
    public enum Limit {
        BYTES("bytes"),
        KEYS("keys"),
        /** See {@link Quota#keyMemoryOf}. */
        KEY_MEMORY("bytes of key memory"),
        LEASES("leases"),
        WATCHES("watches per member"),
        WRITES_PER_SECOND("writes per second"),
        BYTES_PER_SECOND("bytes per second");

        private final String unit;

        Limit(String unit) {
            this.unit = unit;
        }

        /** Returns the name of the flag, and of the field in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Returns whether the limit applies to the keys in the store. */
        public boolean isOfStore() {
            return this == BYTES || this == KEYS || this == KEY_MEMORY;
        }

        boolean isRate() {
            return this == WRITES_PER_SECOND || this == BYTES_PER_SECOND;
        }
    }

    /** The type of a subject's name. */
    public enum Kind {
        USER,
        /** Applies only while authentication is disabled. */
        ADDRESS,
        PREFIX;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static Optional<Kind> named(String label) {
            return Arrays.stream(values())
                    .filter(kind -> kind.label().equals(label))
                    .findAny();
        }
    }

    /** What a quota applies to. */
    public record Subject(Kind kind, Bytes name) {
        public static Subject of(Tenant tenant) {
            return new Subject(
                    tenant.kind() == Tenant.Kind.USER ? Kind.USER : Kind.ADDRESS, Bytes.fromUtf8(tenant.name()));
        }

        /** Returns the tenant of a user or an address. */
        public Tenant tenant() {
            return new Tenant(kind == Kind.USER ? Tenant.Kind.USER : Tenant.Kind.ADDRESS, name.toUtf8());
        }

        public Bytes key() {
            return KEYS.concat(Bytes.fromUtf8(kind.label() + "/")).concat(name);
        }

        @Override
        public String toString() {
            return kind.label() + " " + name;
        }
    }

    /** @throws IllegalArgumentException if a limit is negative, or does not apply to the kind of subject */
    public Quota {
        Map<Limit, Long> sorted = new EnumMap<>(Limit.class);
        sorted.putAll(limits);
        limits = Collections.unmodifiableMap(sorted);
        if (subject.name().length() > MAX_BYTES) {
            throw new IllegalArgumentException("the name of a quota must not exceed " + MAX_BYTES + " bytes");
        }
        if (limits.values().stream().anyMatch(limit -> limit < 0)) {
            throw new IllegalArgumentException("a limit must not be negative");
        }
        if (subject.kind() == Kind.ADDRESS && limits.keySet().stream().anyMatch(Limit::isOfStore)) {
            throw new IllegalArgumentException(
                    "an address quota cannot limit bytes or keys, because the store does not record which address"
                            + " wrote a key; set these limits on a user or a prefix instead");
        }
    }

    /** Returns the quota of a new application. It has no rates, because members share their capacity fairly anyway. */
    public static Quota ofApplication(String name) {
        Map<Limit, Long> limits = new EnumMap<>(DEFAULT_SIZE);
        limits.putAll(Map.of(Limit.LEASES, 50_000L, Limit.WATCHES, 100_000L));
        return new Quota(new Subject(Kind.USER, Bytes.fromUtf8(name)), limits);
    }

    /** Returns the quota of a prefix that several applications write, and that none of the others should pay for. */
    public static Quota ofShared(Bytes prefix) {
        return new Quota(new Subject(Kind.PREFIX, prefix), DEFAULT_SIZE);
    }

    /**
     * Returns what keys count against {@link Limit#KEY_MEMORY}. Each member keeps the name of a key in its heap, and a
     * second copy if the key has a lease. Every key counts with both, so attaching a key to a lease needs no more room.
     *
     * @param nameBytes the total length of the keys
     */
    public static long keyMemoryOf(long keys, long nameBytes) {
        return KEY_OVERHEAD_BYTES * keys + 2 * nameBytes;
    }

    /** Returns whether a put sets a quota. */
    public static boolean isUpdate(PutRequest put) {
        return put.getKey().startsWith(KEYS.toByteString())
                && put.getLease() == 0
                && put.getSerializedSize() <= 3 * MAX_BYTES;
    }

    /** Returns whether the quota limits the keys in the store. */
    public boolean limitsStore() {
        return limits.containsKey(Limit.BYTES)
                || limits.containsKey(Limit.KEYS)
                || limits.containsKey(Limit.KEY_MEMORY);
    }

    /** Decodes a key-value pair under {@link #KEYS}; empty if it is malformed. Limits of later versions are ignored. */
    public static Optional<Quota> decode(Bytes key, Bytes value) {
        try {
            Kind kind = Kind.named(key.slice(KEYS.length()).toUtf8().split("/", 2)[0])
                    .orElseThrow();
            Bytes name = key.slice(KEYS.length() + kind.label().length() + 1).compact();
            JsonObject json = JsonParser.parseString(
                            value.slice(0, Math.min(value.length(), MAX_BYTES)).toUtf8())
                    .getAsJsonObject();
            Map<Limit, Long> limits = new EnumMap<>(Limit.class);
            for (Limit limit : Limit.values()) {
                if (json.has(limit.label())) {
                    limits.put(limit, json.get(limit.label()).getAsLong());
                }
            }
            return Optional.of(new Quota(new Subject(kind, name), limits));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    public JsonObject toJson() {
        JsonObject json = new JsonObject();
        limits.forEach((limit, value) -> json.addProperty(limit.label(), value));
        return json;
    }

    /** Returns a limit, or {@link Long#MAX_VALUE} if it is not set. */
    public long limit(Limit limit) {
        return limits.getOrDefault(limit, Long.MAX_VALUE);
    }

    /** Returns the status description of a rejection. Status details are not used, because etcd's clients hide them. */
    public String describeExcess(Limit limit) {
        return (limit.isRate() && limit(limit) > 0 ? ErrorExplanation.RATE_EXCEEDED : ErrorExplanation.QUOTA_EXCEEDED)
                + subject + " has a limit of " + limit(limit) + " for " + limit.unit
                + "; run \"pharos quota list\" for details";
    }

    /** Returns the error for a request that was not proposed because of a limit. */
    public RuntimeException exceeded(Limit limit) {
        return Status.RESOURCE_EXHAUSTED.withDescription(describeExcess(limit)).asRuntimeException();
    }
}
