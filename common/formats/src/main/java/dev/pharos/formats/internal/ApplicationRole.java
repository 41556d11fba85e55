package dev.pharos.formats.internal;

import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.wire.internal.platform.Shell;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Translates between what an application may do, as {@code pharos apps} names it, and the permissions of its role. The
 * role is the only record of an application. Not thread-safe.
 */
public final class ApplicationRole {
    /** The value of {@link Grant#CALLS} for a proxy or a gateway. */
    public static final String ALL_SERVICES = "*";

    /** No keys have this prefix. A permission for exactly this prefix allows snapshots and the feed of changes. */
    public static final String BACKUP_MARKER = "pharos.backup/";

    private static final DiscoveryKeys REGISTRY = DiscoveryKeys.defaults();
    private static final String CONSUMERS = REGISTRY.root() + ".consumers/";

    /** The prefixes in which each key has an owner. */
    public static final List<String> MANAGED_PREFIXES = List.of(
            ApplicationKeys.APPS,
            ApplicationKeys.SHARED,
            REGISTRY.rootPrefix(),
            CONSUMERS,
            ConfigKeys.DEFAULT_ROOT,
            "config.history/",
            "config.status/",
            Quota.KEYS.toUtf8(),
            BACKUP_MARKER);

    /** The basic permissions of a kind of application. */
    public enum Preset {
        SERVICE,
        AGENT,
        HAPROXY_TEMPLATE,
        BACKUP,
        PIPELINE;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** What an application may do in addition to its preset. */
    public enum Grant {
        CALLS,
        REGISTERS,
        SHARES,
        CONFIGURES,
        SITES,
        IMPORTS,
        READS,
        KEYS;

        /** Returns the name of the flag, and of the field in a file. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final ApplicationKeys application;
    private final Map<KeyRange, Permission.Type> ranges = new LinkedHashMap<>();

    /** Starts with some permissions. Those that are added later never reduce them. */
    public ApplicationRole(ApplicationKeys application, List<Permission> permissions) {
        permissions.forEach(permission -> allow(rangeOf(permission), permission.getPermType()));
        this.application = application;
    }

    /**
     * Returns whether a role is that of an application. It then has a permission for exactly the application's prefix.
     */
    public static boolean isApplication(String role, List<Permission> permissions) {
        return hasPrefix(permissions, ApplicationKeys.APPS + role + "/") && !role.contains("/");
    }

    public static boolean hasPrefix(List<Permission> permissions, String prefix) {
        return permissions.stream()
                .map(ApplicationRole::rangeOf)
                .anyMatch(KeyRange.prefix(Bytes.fromUtf8(prefix))::equals);
    }

    public static KeyRange rangeOf(Permission permission) {
        return KeyRange.from(permission.getKey(), permission.getRangeEnd());
    }

    public List<Permission> permissions() {
        List<Permission> permissions = new ArrayList<>();
        ranges.forEach((range, type) -> permissions.add(Permission.newBuilder()
                .setPermType(type)
                .setKey(range.key().toByteString())
                .setRangeEnd(range.rangeEnd().toByteString())
                .build()));
        return permissions;
    }

    private void read(String prefix) {
        allow(KeyRange.prefix(Bytes.fromUtf8(prefix)), Permission.Type.READ);
    }

    private void write(String prefix) {
        allow(KeyRange.prefix(Bytes.fromUtf8(prefix)), Permission.Type.READWRITE);
    }

    private void allow(KeyRange range, Permission.Type type) {
        ranges.merge(range, type, (before, added) -> before == added ? added : Permission.Type.READWRITE);
    }

    public ApplicationRole add(Preset preset) {
        String name = application.name();
        read(application.prefix());
        switch (preset) {
            case SERVICE -> {
                write(application.prefix());
                add(Grant.REGISTERS, name).add(Grant.CALLS, name);
                read(ConfigKeys.of(name).prefix());
                read(ConfigKeys.of(name).shared().prefix());
                write(ConfigKeys.of(name).reports());
            }
            case AGENT -> {
                add(Grant.CALLS, ALL_SERVICES);
                read(SiteKeys.LINKS);
            }
            case HAPROXY_TEMPLATE -> {
                write(application.fencePrefix());
                add(Grant.CALLS, ALL_SERVICES);
                write(REGISTRY.root() + ".claims/");
                write("pharos.haproxy/" + REGISTRY.rootPrefix() + name + "/");
            }
            case BACKUP -> {
                read(BACKUP_MARKER);
                read("");
            }
            case PIPELINE -> {}
        }
        return this;
    }

    /** Adds a grant. Add {@link Grant#SITES} after the services that it applies to. */
    public ApplicationRole add(Grant grant, String value) {
        switch (grant) {
            case CALLS -> {
                read(value.equals(ALL_SERVICES) ? REGISTRY.rootPrefix() : REGISTRY.servicePrefix(value));
                acknowledge(Set.of(value));
            }
            case REGISTERS -> {
                read(REGISTRY.servicePrefix(value));
                read(REGISTRY.consumerAckPrefix(value));
                write(REGISTRY.typePrefix(value, DiscoveryKeys.KeyType.INSTANCE));
            }
            case SHARES -> write(ApplicationKeys.sharedPrefix(value));
            case CONFIGURES -> configure(ConfigKeys.of(value));
            case SITES -> readCopies(new SiteKeys(value));
            case IMPORTS -> {
                read(SiteKeys.LINKS);
                write(new SiteKeys(value).copyPrefix());
                write(new SiteKeys(value).linkPrefix());
            }
            case READS -> read(value);
            case KEYS -> write(value);
        }
        return this;
    }

    /** Allows acknowledging the drains of some services. */
    public ApplicationRole acknowledge(Set<String> services) {
        services.forEach(service -> write(application.ackPrefix(REGISTRY, service)));
        return this;
    }

    private void configure(ConfigKeys config) {
        write(config.prefix());
        write(config.history());
        read(config.isShared() ? config.allReports() : config.reports());
        read(REGISTRY.servicePrefix(config.application()));
        // A rollback checks whether the shared configuration has changed more recently.
        read(config.shared().prefix());
        read(config.shared().history());
    }

    /** Allows reading a site's copies of the services and the configuration that the role may read here. */
    private void readCopies(SiteKeys site) {
        read(SiteKeys.LINKS);
        for (Permission permission : permissions()) {
            String prefix = permission.getKey().toStringUtf8();
            if (prefix.matches("(discovery|config)/([^/]+/)?")
                    && rangeOf(permission).equals(KeyRange.prefix(Bytes.fromUtf8(prefix)))) {
                read(site.copyPrefix() + prefix);
            }
        }
    }

    /** Returns the services, shares, applications or sites for which some permissions contain a grant. */
    public static SortedSet<String> valuesOf(Grant grant, List<Permission> permissions) {
        SortedSet<String> values = new TreeSet<>();
        for (Permission permission : permissions) {
            boolean isWritable = permission.getPermType() != Permission.Type.READ;
            // Reading only the configuration of a site does not make it one of the sites.
            if (grant == Grant.SITES
                    ? !isWritable && permission.getKey().toStringUtf8().contains("/" + REGISTRY.rootPrefix())
                    : isWritable) {
                grantFor(permission.getKey().toStringUtf8(), isWritable)
                        .filter(found -> found.getKey() == grant)
                        .ifPresent(found -> values.add(found.getValue()));
            }
        }
        return values;
    }

    /** Returns the grant that allows an access; empty if no application should have it. */
    private static Optional<Map.Entry<Grant, String>> grantFor(String key, boolean writes) {
        if (key.equals(REGISTRY.rootPrefix()) && !writes) {
            return Optional.of(Map.entry(Grant.CALLS, ALL_SERVICES));
        }
        String[] parts = key.split("/", 3);
        Optional<Grant> named = parts.length < 3 ? Optional.empty() : grantFor(parts[0], parts[2], writes);
        String directory =
                key.contains("/") ? key.substring(0, key.lastIndexOf('/') + 1).replaceFirst("\\.fence/$", "") : key;
        boolean isForeign = writes
                ? MANAGED_PREFIXES.stream().anyMatch(key::startsWith)
                : key.startsWith(ApplicationKeys.APPS)
                        || MANAGED_PREFIXES.stream().anyMatch(managed -> managed.startsWith(directory));
        return named.map(grant -> Map.entry(grant, parts[1]))
                .or(() -> isForeign
                        ? Optional.empty()
                        : Optional.of(Map.entry(writes ? Grant.KEYS : Grant.READS, directory)));
    }

    private static Optional<Grant> grantFor(String root, String rest, boolean writes) {
        return Optional.ofNullable(
                switch (root) {
                    case "discovery" -> !writes ? Grant.CALLS : rest.startsWith("instances/") ? Grant.REGISTERS : null;
                    case "discovery.consumers" -> rest.isEmpty() ? Grant.REGISTERS : Grant.CALLS;
                    case "shared" -> Grant.SHARES;
                    case "config" -> writes ? Grant.CONFIGURES : null;
                    case "config.history" -> Grant.CONFIGURES;
                    case "sites", "sites.links" -> writes ? Grant.IMPORTS : Grant.SITES;
                    default -> null;
                });
    }

    /** Returns whether other applications may fill some writable keys, which then need a quota of their own. */
    public static boolean isShared(String application, KeyRange keys) {
        return grantFor(keys.key().toUtf8(), true)
                .filter(grant -> grant.getKey() == Grant.SHARES
                        || (grant.getKey() == Grant.REGISTERS
                                && !grant.getValue().equals(application)))
                .isPresent();
    }

    /** Says how to allow an access that was denied to an application. */
    public static String remedy(String application, KeyRange keys, boolean writes) {
        String key = keys.key().toUtf8();
        String command = "to allow it, run: pharos apps add " + shellWord(application);
        if (key.startsWith(ApplicationKeys.APPS + application + "/")) {
            return command + " --preset service";
        }
        // A fence is usually only read, but it must be written after a lost response.
        return grantFor(key, writes || key.contains(".fence/"))
                .filter(grant -> !keys.isOpenEnded())
                .map(grant -> (grant.getKey() == Grant.KEYS
                                ? "its own keys begin with " + ApplicationKeys.APPS + application + "/; "
                                : "")
                        + command + " --" + grant.getKey().label() + " " + shellWord(grant.getValue()))
                .orElse("these keys belong to another application or to the operator; to share keys, see:"
                        + " pharos help apps add");
    }

    private static String shellWord(String text) {
        return Shell.POSIX.word(text.replaceAll("\\p{Cc}", "?"));
    }
}
