package dev.pharos.cli.pharos.services;

import dev.pharos.client.lease.LeaseInfo;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.runtime.text.AlignedColumns;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats instances as text: as a table, or one instance with all details. */
record InstanceFormatter(Instant now) {

    /** A table with one line for each instance. */
    String list(Iterable<InstanceRecord> instances) {
        AlignedColumns table =
                AlignedColumns.withHead("ID", "ADDRESS", "STATUS", "WEIGHT", "ZONE", "VERSION", "AGE", "NOTE");
        for (InstanceRecord record : instances) {
            Optional<ServiceInstance> instance = record.instance();
            if (instance.isEmpty()) {
                table.row(record.id(), "", record.isAbsent() ? "absent" : "unreadable", "", "", "", "", note(record));
            } else {
                ServiceInstance one = instance.get();
                table.row(
                        one.id(),
                        address(one),
                        one.status().text(),
                        String.valueOf(one.weight()),
                        one.attributes().zone(),
                        one.attributes().version(),
                        age(one),
                        note(record));
            }
        }
        return table.toString();
    }

    /** The host, with the main port if there is one. */
    static String address(ServiceInstance instance) {
        return instance.ports().isEmpty() ? instance.host() : instance.address();
    }

    /** Empty if the registration has no time, which is optional. */
    private String age(ServiceInstance instance) {
        return instance.registeredAt().equals(Instant.EPOCH)
                ? ""
                : approximate(Duration.between(instance.registeredAt(), now));
    }

    private static String note(InstanceRecord record) {
        if (!record.problem().isEmpty()) {
            return record.problem();
        }
        return record.override()
                .map(override -> "operator: " + overrideText(override))
                .or(() -> record.instance().flatMap(InstanceFormatter::presenceNote))
                .or(() ->
                        record.instance().filter(one -> one.ports().isEmpty()).map(ServiceInstance::unavailableReason))
                .or(() -> record.instance()
                        .filter(one -> one.status() == InstanceStatus.MAINTENANCE)
                        .map(one -> "set by the application or its agent, and can be cleared only there"))
                .orElse("");
    }

    private static Optional<String> presenceNote(ServiceInstance instance) {
        return switch (Presence.of(instance)) {
            case ASSUMED -> Optional.empty();
            case SUSPECT, AVOIDED -> Optional.of("suspect: its connection has ended, so consumers may avoid it");
            case CRASHED -> Optional.of("crashed");
        };
    }

    private static String overrideText(InstanceOverride override) {
        List<String> parts = new ArrayList<>();
        override.status().ifPresent(status -> parts.add(status.text()));
        override.weight().ifPresent(weight -> parts.add("weight " + weight));
        return String.join(", ", parts) + (override.reason().isEmpty() ? "" : " (" + override.reason() + ")");
    }

    /**
     * All details of one instance.
     *
     * @param lease the lease of the registration
     * @param overrideLease the lease of the override
     */
    String details(InstanceRecord record, Optional<LeaseInfo> lease, Optional<LeaseInfo> overrideLease) {
        AlignedColumns columns = AlignedColumns.indented();
        record.reported()
                .ifPresent(reported -> addInstance(reported, record.instance().orElse(reported), columns));
        if (record.isAbsent()) {
            columns.row("status", "absent");
        }
        record.override()
                .ifPresent(override -> columns.row(
                        "operator",
                        overrideText(override)
                                + overrideLease.map(InstanceFormatter::expiry).orElse(", until it is reset")));
        if (!record.isAbsent()) {
            columns.row("lease", lease.map(InstanceFormatter::lease).orElse("none; registered until deleted"));
            columns.row("revision", String.valueOf(record.revision()));
        }
        if (!record.problem().isEmpty()) {
            columns.row("unreadable", record.problem());
        }
        return record.service() + "/" + record.id() + "\n" + columns;
    }

    private void addInstance(ServiceInstance reported, ServiceInstance effective, AlignedColumns columns) {
        columns.row("host", reported.host());
        columns.row("ports", pairs(reported.ports(), " "));
        columns.row(
                "status",
                effective.status().text()
                        + reportedText(
                                reported.status() != effective.status(),
                                reported.status().text()));
        columns.row(
                "weight",
                effective.weight()
                        + reportedText(reported.weight() != effective.weight(), String.valueOf(reported.weight())));
        String reason = effective.ports().isEmpty() ? ", without a port" : "";
        columns.row("takes calls", effective.isAvailable() ? "yes" : "no" + reason);
        InstanceAttributes attributes = reported.attributes();
        columns.row("zone", attributes.zone());
        columns.row("version", attributes.version());
        columns.row("tags", String.join(", ", attributes.tags()));
        columns.row("metadata", pairs(attributes.metadata(), "="));
        columns.row(
                "since",
                age(reported).isEmpty()
                        ? ""
                        : reported.registeredAt().truncatedTo(ChronoUnit.SECONDS) + ", " + age(reported) + " ago");
    }

    private static String reportedText(boolean differs, String value) {
        return differs ? " (instance reports " + value + ")" : "";
    }

    private static String pairs(Map<String, ?> pairs, String separator) {
        return pairs.entrySet().stream()
                .map(pair -> pair.getKey() + separator + pair.getValue())
                .collect(Collectors.joining(", "));
    }

    /** The two largest units, such as {@code 3d4h}, {@code 2h5m} or {@code 8s}; 0s for a negative duration. */
    static String approximate(Duration duration) {
        long seconds = Math.max(0, duration.toSeconds());
        long minutes = seconds / 60;
        long hours = minutes / 60;
        if (minutes == 0) {
            return seconds + "s";
        }
        if (hours == 0) {
            return twoUnits(minutes, "m", seconds % 60, "s");
        }
        return hours < 24 ? twoUnits(hours, "h", minutes % 60, "m") : twoUnits(hours / 24, "d", hours % 24, "h");
    }

    private static String twoUnits(long large, String largeUnit, long small, String smallUnit) {
        return large + largeUnit + (small == 0 ? "" : small + smallUnit);
    }

    private static String expiry(LeaseInfo lease) {
        return ", for another " + approximate(lease.remaining());
    }

    private static String lease(LeaseInfo lease) {
        return Long.toHexString(lease.id()) + ", TTL " + approximate(lease.ttl()) + ", expires in "
                + approximate(lease.remaining()) + " unless it is renewed";
    }
}
