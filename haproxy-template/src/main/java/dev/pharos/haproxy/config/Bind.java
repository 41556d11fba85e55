package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An address on which a section accepts connections. HAProxy lets several sections bind the same address; the kernel
 * then distributes the connections among them.
 *
 * @param address the address as it is written
 * @param host {@value #ANY} for all addresses, {@value #ANY_IP4} or {@value #ANY_IP6} for all addresses of one version
 * @param lastPort the same as the first one, unless it is a range
 * @param options the words after the address
 */
public record Bind(
        ConfigSection section, String address, String host, int firstPort, int lastPort, List<String> options) {
    static final String ANY = "any";

    private static final String ANY_IP4 = "0.0.0.0";
    private static final String ANY_IP6 = "::";

    /** The spellings of "all IPv4 addresses". */
    private static final Set<String> WRITTEN_ANY_IP4 = Set.of("", "*", ANY_IP4);

    /** The prefixes that a TCP address may have. */
    private static final Set<String> PREFIXES = Set.of("", "ipv4@", "ipv6@", "tcp@", "tcp4@", "tcp6@");

    /**
     * Returns all TCP addresses of a section. Unix sockets, inherited file descriptors and UDP addresses are left out.
     */
    static List<Bind> of(ConfigSection section) {
        List<Bind> binds = new ArrayList<>();
        // Almost all sections of a large configuration are backends, which have no addresses.
        for (String line : section.kind().equals("backend") ? List.<String>of() : section.lines()) {
            List<String> words =
                    LineTokenizer.firstWord(line, 0).equals(section.kind().equals("global") ? "stats" : "bind")
                            ? LineTokenizer.of(line)
                            : List.of();
            int place = section.kind().equals("global") ? 2 : 1;
            if (words.size() > place) {
                List<String> options = words.subList(place + 1, words.size());
                for (String address : words.get(place).split(",", -1)) {
                    of(section, address, options).ifPresent(binds::add);
                }
            }
        }
        return binds;
    }

    private static Optional<Bind> of(ConfigSection section, String address, List<String> options) {
        int start = address.indexOf('@') + 1;
        int colon = address.lastIndexOf(':');
        boolean hasVariable = address.indexOf('$') >= 0;
        if (colon < start
                || hasVariable
                || !PREFIXES.contains(address.substring(0, start))
                || options.contains("namespace")) {
            return Optional.empty();
        }
        String ports = address.substring(colon + 1);
        int dash = ports.indexOf('-');
        int first = port(dash < 0 ? ports : ports.substring(0, dash));
        int last = port(ports.substring(dash + 1));
        return first < 0 || last < 0
                ? Optional.empty()
                : Optional.of(new Bind(
                        section, address, host(address.substring(start, colon), options), first, last, options));
    }

    /** Returns -1 if it isn't a number. */
    private static int port(String text) {
        return text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : -1;
    }

    private static String host(String written, List<String> options) {
        String bare = written.startsWith("[") ? written.replaceAll("[\\[\\]]", "") : written;
        if (bare.equals(ANY_IP6)) {
            // Linux accepts IPv4 connections on this address as well, unless v6only is set.
            return options.contains("v6only") ? ANY_IP6 : ANY;
        }
        return WRITTEN_ANY_IP4.contains(bare) ? ANY_IP4 : bare;
    }

    /** Returns whether a connection could match both addresses. */
    public boolean overlaps(Bind other) {
        return firstPort <= other.lastPort
                && other.firstPort <= lastPort
                && isOnSameInterface(other)
                && (host.equals(other.host) || includes(other) || other.includes(this));
    }

    /**
     * Returns whether both addresses are equally specific, so that it is random which section gets a connection. If
     * only one of them is a wildcard, the other one gets the connection.
     */
    public boolean isSameAs(Bind other) {
        return overlaps(other) && host.equals(other.host);
    }

    /** Returns whether it matches every address, both IPv4 and IPv6. */
    public boolean isForAll() {
        return host.equals(ANY);
    }

    private boolean includes(Bind other) {
        boolean isIp6 = other.host.contains(":");
        return host.equals(ANY) || (host.equals(ANY_IP4) && !isIp6) || (host.equals(ANY_IP6) && isIp6);
    }

    private boolean isOnSameInterface(Bind other) {
        Optional<String> own = value("interface");
        Optional<String> others = other.value("interface");
        return own.isEmpty() || others.isEmpty() || own.equals(others);
    }

    private Optional<String> value(String option) {
        int place = options.indexOf(option);
        return place < 0 || place + 1 == options.size() ? Optional.empty() : Optional.of(options.get(place + 1));
    }
}
