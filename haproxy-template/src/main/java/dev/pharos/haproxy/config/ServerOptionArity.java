package dev.pharos.haproxy.config;

import java.util.Set;

/** Knows how many values an option of a server has (HAProxy configuration manual, 5.2). */
final class ServerOptionArity {
    private static final Set<String> ALONE = Set.of(
            "agent-check",
            "allow-0rtt",
            "backup",
            "check",
            "check-pool-conn-name",
            "check-reuse-pool",
            "check-send-proxy",
            "check-ssl",
            "check-via-socks4",
            "disabled",
            "enabled",
            "force-sslv3",
            "force-tlsv10",
            "force-tlsv11",
            "force-tlsv12",
            "force-tlsv13",
            "non-stick",
            "send-proxy",
            "send-proxy-v2",
            "send-proxy-v2-ssl",
            "send-proxy-v2-ssl-cn",
            "ssl",
            "ssl-reuse",
            "sslv3",
            "stick",
            "tfo",
            "tls-tickets",
            "tlsv10",
            "tlsv11",
            "tlsv12",
            "tlsv13");

    private ServerOptionArity() {}

    /** All others have one value; {@code usesrc} and {@code interface} count as separate options. */
    static int values(String word) {
        return word.startsWith("no-") || ALONE.contains(word) ? 0 : 1;
    }
}
