package dev.pharos.server.config;

import dev.pharos.wire.internal.GoStrings;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The feature gates that are enabled. */
public record FeatureGates(Set<FeatureGate> enabled) {
    private static final FeatureGates DEFAULT = of(Map.of());

    public FeatureGates {
        enabled = Set.copyOf(enabled);
    }

    public boolean isEnabled(FeatureGate gate) {
        return enabled.contains(gate);
    }

    /** The defaults, overridden by the given gates. */
    static FeatureGates of(Map<FeatureGate, Boolean> chosen) {
        Set<FeatureGate> enabled = EnumSet.noneOf(FeatureGate.class);
        for (FeatureGate gate : FeatureGate.values()) {
            if (chosen.getOrDefault(gate, gate.stage() == FeatureGate.Stage.BETA)) {
                enabled.add(gate);
            }
        }
        return new FeatureGates(enabled);
    }

    /**
     * Parses {@code A=true,B=false}. A gate that is named takes precedence over its group ({@code AllAlpha},
     * {@code AllBeta}).
     */
    static Map<FeatureGate, Boolean> parse(String text) {
        Map<FeatureGate, Boolean> named = new EnumMap<>(FeatureGate.class);
        Map<FeatureGate, Boolean> byGroup = new EnumMap<>(FeatureGate.class);
        for (String entry : text.split(",", -1)) {
            if (!entry.isBlank()) {
                parseOne(entry, named, byGroup);
            }
        }
        byGroup.putAll(named);
        return byGroup;
    }

    private static void parseOne(String text, Map<FeatureGate, Boolean> named, Map<FeatureGate, Boolean> byGroup) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw new InvalidOptionException("missing bool value for " + text.strip());
        }
        String label = text.substring(0, equals).strip();
        String value = text.substring(equals + 1).strip();
        boolean on = parseValue(label, value);
        Optional<FeatureGate> gate = FeatureGate.byLabel(label);
        if (gate.isPresent()) {
            named.put(gate.get(), on);
        } else if (label.equals("AllAlpha")) {
            putGroup(byGroup, FeatureGate.Stage.ALPHA, on);
        } else if (label.equals("AllBeta")) {
            putGroup(byGroup, FeatureGate.Stage.BETA, on);
        } else {
            throw new InvalidOptionException("unrecognized feature gate: " + label);
        }
    }

    private static boolean parseValue(String label, String value) {
        try {
            return GoText.parseBoolean(value);
        } catch (InvalidOptionException e) {
            throw new InvalidOptionException("invalid value of " + label + "=" + value
                    + ", err: strconv.ParseBool: parsing " + GoStrings.quote(value) + ": invalid syntax");
        }
    }

    private static void putGroup(Map<FeatureGate, Boolean> byGroup, FeatureGate.Stage stage, boolean on) {
        for (FeatureGate gate : FeatureGate.values()) {
            if (gate.stage() == stage) {
                byGroup.put(gate, on);
            }
        }
    }

    /** The feature gates of etcd, which {@code --feature-gates} turns on and off. */
    public enum FeatureGate {
        STOP_GRPC_SERVICE_ON_DEFRAG("StopGRPCServiceOnDefrag", Stage.ALPHA),
        INITIAL_CORRUPT_CHECK("InitialCorruptCheck", Stage.ALPHA),
        COMPACT_HASH_CHECK("CompactHashCheck", Stage.ALPHA),
        TXN_MODE_WRITE_WITH_SHARED_BUFFER("TxnModeWriteWithSharedBuffer", Stage.BETA),
        LEASE_CHECKPOINT("LeaseCheckpoint", Stage.ALPHA),
        LEASE_CHECKPOINT_PERSIST("LeaseCheckpointPersist", Stage.ALPHA),
        SET_MEMBER_LOCAL_ADDR("SetMemberLocalAddr", Stage.ALPHA),
        FAST_LEASE_KEEP_ALIVE("FastLeaseKeepAlive", Stage.BETA),
        PRIORITY_REQUEST("PriorityRequest", Stage.ALPHA);

        /** The maturity of a gate: alpha gates are off by default, beta gates are on. */
        public enum Stage {
            ALPHA,
            BETA
        }

        private final String label;
        private final Stage stage;

        FeatureGate(String label, Stage stage) {
            this.label = label;
            this.stage = stage;
        }

        public String label() {
            return label;
        }

        public Stage stage() {
            return stage;
        }

        static Optional<FeatureGate> byLabel(String label) {
            for (FeatureGate gate : values()) {
                if (gate.label.equals(label)) {
                    return Optional.of(gate);
                }
            }
            return Optional.empty();
        }
    }
}
