package dev.pharos.server.config;

import dev.pharos.server.config.Flag.FlagGroup;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All flags, in the order of the help text. */
final class FlagTable {
    /** Two obsolete flags whose values are still checked instead of ignored. */
    static final String PROXY = "proxy";

    static final String DEBUG = "debug";

    private final List<FlagGroup> groups = List.of(
            new FlagGroup("Member", MemberFlags.member()),
            new FlagGroup("Raft", MemberFlags.raft()),
            new FlagGroup("Clustering", MemberFlags.clustering()),
            new FlagGroup("Token discovery", MemberFlags.discovery()),
            new FlagGroup("Service", ServiceFlags.service()),
            new FlagGroup("Storage", ServiceFlags.storage()),
            new FlagGroup("TLS for clients", SecurityFlags.client()),
            new FlagGroup("TLS for peers", SecurityFlags.peer()),
            new FlagGroup("Common TLS settings, authentication and auditing", SecurityFlags.common()),
            new FlagGroup("Logging and metrics", ServiceFlags.diagnostics()),
            new FlagGroup("Consistency checks and feature gates", ServiceFlags.checks()));
    private final Map<String, Flag> current = new LinkedHashMap<>();
    private final Map<String, DeprecatedFlag> deprecated = new LinkedHashMap<>();
    private final Map<String, FlagType> types = new LinkedHashMap<>();

    FlagTable() {
        for (FlagGroup group : groups) {
            for (Flag flag : group.flags()) {
                current.put(flag.name(), flag);
                types.put(flag.name(), flag.flagType());
            }
        }
        for (DeprecatedFlag flag : DeprecatedFlag.all()) {
            deprecated.put(flag.name(), flag);
            types.put(flag.name(), flag.flagType());
        }
        types.put(PROXY, FlagType.TEXT);
        types.put(DEBUG, FlagType.BOOL);
    }

    List<FlagGroup> groups() {
        return groups;
    }

    Map<String, Flag> current() {
        return current;
    }

    Map<String, DeprecatedFlag> deprecated() {
        return deprecated;
    }

    /** The type of a current or deprecated flag. */
    Optional<FlagType> type(String name) {
        return Optional.ofNullable(types.get(name));
    }

    Iterable<String> names() {
        return types.keySet();
    }
}
