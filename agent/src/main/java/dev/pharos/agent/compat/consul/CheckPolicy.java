package dev.pharos.agent.compat.consul;

import com.google.common.net.HostAndPort;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides what the checks of Consul's API may call. A check sends requests from the agent's machine, so by default it
 * may only read from the address that its instance has published, does not follow redirects, and does not report the
 * body of a response.
 *
 * @param allowed the hosts, with or without a port, that checks may call with any request. {@code *} allows all hosts,
 *     and redirects
 */
public record CheckPolicy(List<HostAndPort> allowed) {
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|::1|0:0:0:0:0:0:0:1");
    private static final Pattern ENTRY =
            Pattern.compile("\\*|[\\w.-]+(:\\d{1,5})?|[\\p{XDigit}:]+|\\[[\\p{XDigit}:]+](:\\d{1,5})?");

    /**
     * Reads the entries of the flag.
     *
     * @throws IllegalArgumentException if an entry is neither a host, a host with a port, nor {@code *}
     */
    public static CheckPolicy parse(List<String> entries) {
        for (String entry : entries) {
            if (!ENTRY.matcher(entry).matches()) {
                throw new IllegalArgumentException("--allow-check-hosts accepts HOST, HOST:PORT or *, not \"" + entry
                        + "\"; list each host without a scheme, a wildcard or a netmask");
            }
        }
        return new CheckPolicy(entries.stream().map(HostAndPort::fromString).toList());
    }

    boolean followsRedirects() {
        return allowed.stream().anyMatch(entry -> entry.getHost().equals("*"));
    }

    boolean allows(HostAndPort target) {
        return followsRedirects()
                || allowed.stream()
                        .anyMatch(entry -> entry.getHost().equalsIgnoreCase(target.getHost())
                                && entry.getPortOrDefault(target.getPort()) == target.getPort());
    }

    /**
     * Returns why the policy does not allow a check; empty if it does.
     *
     * @param ownHost the address of the instance
     * @param nodeHost the address of this machine. An instance that has it may also be checked over loopback
     */
    Optional<String> rejectionReason(CheckDefinition.Target target, String ownHost, String nodeHost) {
        if (allows(target.address())) {
            return Optional.empty();
        }
        String host = target.address().getHost();
        String remedy = "; to allow it for all users, start the agent with --allow-check-hosts " + target.address();
        if (!host.equalsIgnoreCase(ownHost) && !(isLocal(ownHost, nodeHost) && isLocal(host, nodeHost))) {
            return Optional.of("a check may only call its own instance at " + ownHost + remedy);
        }
        return target.onlyReads()
                ? Optional.empty()
                : Optional.of("an HTTP check may only send GET or HEAD without a body" + remedy);
    }

    private static boolean isLocal(String host, String nodeHost) {
        return host.equalsIgnoreCase(nodeHost) || LOOPBACK.matcher(host).matches();
    }
}
