package dev.pharos.haproxy.registry;

import dev.pharos.formats.registry.ServiceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Something that a service asks for, and that only one service can have: the requests for its name, a host or a port.
 *
 * @param value for a port, the address as in the setting; for a host, the host in lower case with the path; for a name,
 *     the name in lower case
 */
public record Claim(String service, Kind kind, String value) {
    /** The setting for a dedicated port. */
    static final String PORT = "port";

    static final String HOSTS = "hosts";

    /** The kind of resource. If claims have the same age, this order decides. */
    public enum Kind {
        NAME,
        PORT,
        HOST
    }

    /**
     * Returns all claims of a service. Settings without an effect claim nothing: a service could otherwise gain
     * seniority with an inactive claim, and later take over a port or host from another service.
     */
    public static List<Claim> of(String service, ServiceSettings unchecked) {
        if (!SettingTypes.isWord(service)) {
            return List.of();
        }
        ServiceSettings settings = SettingTypes.check(service, unchecked, ignored -> {});
        List<Claim> claims = new ArrayList<>();
        claims.add(new Claim(service, Kind.NAME, service.toLowerCase(Locale.ROOT)));
        settings.get(PORT).ifPresent(port -> claims.add(new Claim(service, Kind.PORT, port)));
        for (String host :
                SettingTypes.items(isRouted(settings) ? settings.get(HOSTS).orElse("") : "")) {
            int slash = host.indexOf('/');
            String name = slash < 0 ? host : host.substring(0, slash);
            String path = slash < 0 ? "/" : host.substring(slash);
            claims.add(new Claim(service, Kind.HOST, name.toLowerCase(Locale.ROOT) + path));
        }
        return claims;
    }

    /** Returns whether a service with these settings gets requests by their host. */
    public static boolean isRouted(ServiceSettings settings) {
        return !settings.get("mode").orElse("").equals("tcp")
                && !settings.get("route").orElse("").equals("off");
    }
}
