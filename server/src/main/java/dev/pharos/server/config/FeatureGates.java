package dev.pharos.server.config;

import dev.pharos.wire.internal.GoStrings;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The feature gates that are enabled. */
public record FeatureGates(Set<FeatureGate> enabled) {

    public FeatureGates {
        enabled = Set.copyOf(enabled);
    }

    public boolean isEnabled(FeatureGate gate) {
        return enabled.contains(gate);
    }

    /**
     * Parses {@code A=true,B=false}. A gate that is named takes precedence over its group ({@code AllAlpha},
     * {@code AllBeta}), and the group over the default.
     */
    static FeatureGates parse(String text) {
        Map<String, Boolean> chosen = new HashMap<>();
        for (String entry : text.split(",", -1)) {
            if (!entry.isBlank()) {
                parseOne(entry, chosen);
            }
        }
        Set<FeatureGate> enabled = EnumSet.noneOf(FeatureGate.class);
        for (FeatureGate gate : FeatureGate.values()) {
            boolean isBeta = gate.stage() == FeatureGate.Stage.BETA;
            if (chosen.getOrDefault(gate.label(), chosen.getOrDefault(isBeta ? "AllBeta" : "AllAlpha", isBeta))) {
                enabled.add(gate);
            }
        }
        return new FeatureGates(enabled);
    }

    private static void parseOne(String text, Map<String, Boolean> chosen) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw new InvalidOptionException("missing bool value for " + text.strip());
        }
        String label = text.substring(0, equals).strip();
        chosen.put(label, parseValue(label, text.substring(equals + 1).strip()));
        boolean isGroup = label.equals("AllAlpha") || label.equals("AllBeta");
        if (!isGroup
                && Stream.of(FeatureGate.values())
                        .noneMatch(gate -> gate.label().equals(label))) {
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
    }
}
