package dev.pharos.wire.internal;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A DNS SRV record: the host and port of a service, with its priority and weight (RFC 2782).
 *
 * @param host the host name, without the trailing dot; empty if the domain doesn't offer the service
 */
public record SrvRecord(int priority, int weight, int port, String host) {
    /** The form of a record. An empty host name means that the domain doesn't offer the service. */
    private static final Pattern FORM =
            Pattern.compile("([0-9]{1,5}) ([0-9]{1,5}) ([0-9]{1,5}) ([A-Za-z0-9_-]+(?:\\.[A-Za-z0-9_-]+)*|)\\.?");

    /** By priority, then by descending weight. Host and port make the order the same for every caller. */
    static final Comparator<SrvRecord> ORDER = Comparator.comparingInt(SrvRecord::priority)
            .thenComparing(Comparator.comparingInt(SrvRecord::weight).reversed())
            .thenComparing(SrvRecord::host)
            .thenComparingInt(SrvRecord::port);

    /**
     * Parses {@code priority weight port host.}
     *
     * @throws IllegalArgumentException if the text has another form
     */
    static SrvRecord parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("malformed SRV record: " + text);
        }
        return new SrvRecord(
                Integer.parseInt(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                Integer.parseInt(parts.group(3)),
                parts.group(4));
    }

    /** The address as {@code host:port}. */
    public String hostAndPort() {
        return host + ":" + port;
    }
}
