package dev.pharos.kvstore.cluster;

import dev.pharos.wire.internal.GoStrings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A URL at which a member listens or can be reached.
 *
 * @param address {@code host:port}, or the part after the scheme for a Unix domain socket
 */
public record ServerUrl(Scheme scheme, String address) {
    private static final Pattern PORT = Pattern.compile("[0-9]*");
    private static final Pattern SCHEME = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*");

    /** The protocol of an address. */
    public enum Scheme {
        HTTP,
        HTTPS,
        UNIX,
        UNIXS;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Parses a comma-separated list. The result is sorted and has no duplicates.
     *
     * @throws IllegalArgumentException with a message that says what is wrong
     */
    public static List<ServerUrl> parseList(String text) {
        TreeSet<ServerUrl> urls = new TreeSet<>(Comparator.comparing(ServerUrl::toString));
        for (String each : text.split(",", -1)) {
            urls.add(parse(each.strip()));
        }
        return new ArrayList<>(urls);
    }

    private static ServerUrl parse(String text) {
        int colon = text.indexOf(':');
        String prefix = colon < 0 ? "" : text.substring(0, colon);
        if (colon > 0 && !SCHEME.matcher(prefix).matches()) {
            throw new IllegalArgumentException(
                    "parse " + GoStrings.quote(text) + ": first path segment in URL cannot contain colon");
        }
        if (colon == 0) {
            throw new IllegalArgumentException("parse " + GoStrings.quote(text) + ": missing protocol scheme");
        }
        for (Scheme scheme : Scheme.values()) {
            if (scheme.label().equalsIgnoreCase(prefix)) {
                return parse(scheme, text.substring(colon + 1), text);
            }
        }
        throw new IllegalArgumentException("URL scheme must be http, https, unix, or unixs: " + text);
    }

    private static ServerUrl parse(Scheme scheme, String rest, String text) {
        boolean hasAuthority = rest.startsWith("//");
        String place = hasAuthority ? rest.substring(2) : rest;
        if (scheme == Scheme.UNIX || scheme == Scheme.UNIXS) {
            return new ServerUrl(scheme, place);
        }
        int slash = place.indexOf('/');
        String authority = slash < 0 ? place : place.substring(0, slash);
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon >= 0 && colon > authority.lastIndexOf(']');
        if (hasPort && !PORT.matcher(authority.substring(colon + 1)).matches()) {
            String port = authority.substring(colon);
            throw new IllegalArgumentException(
                    "parse " + GoStrings.quote(text) + ": invalid port " + GoStrings.quote(port) + " after host");
        }
        boolean tooManyColons = !authority.startsWith("[") && authority.indexOf(':') != colon;
        if (!hasAuthority || !hasPort || tooManyColons) {
            throw new IllegalArgumentException("URL address does not have the form \"host:port\": " + text);
        }
        if (slash >= 0) {
            throw new IllegalArgumentException("URL must not contain a path: " + text);
        }
        return new ServerUrl(scheme, place);
    }

    /** Returns whether this is a Unix domain socket. */
    public boolean isUnix() {
        return scheme == Scheme.UNIX || scheme == Scheme.UNIXS;
    }

    /** Returns whether connections use TLS. */
    public boolean isSecure() {
        return scheme == Scheme.HTTPS || scheme == Scheme.UNIXS;
    }

    /** Returns the host, without the brackets of an IPv6 address; the path of a Unix domain socket. */
    public String host() {
        if (isUnix()) {
            return address;
        }
        String host = address.substring(0, address.lastIndexOf(':'));
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /**
     * Returns the port. With 0 the system chooses one; Unix domain sockets have 0 too.
     *
     * @throws IllegalArgumentException if the port is out of range
     */
    public int port() {
        if (isUnix()) {
            return 0;
        }
        String digits = address.substring(address.lastIndexOf(':') + 1);
        int port = digits.isEmpty() ? 0 : digits.length() > 5 ? Integer.MAX_VALUE : Integer.parseInt(digits);
        if (port > 65535) {
            throw new IllegalArgumentException("listen tcp: address " + digits + ": invalid port");
        }
        return port;
    }

    public ServerUrl withHost(String host) {
        String bracketed = host.indexOf(':') < 0 ? host : "[" + host + "]";
        return new ServerUrl(scheme, bracketed + address.substring(address.lastIndexOf(':')));
    }

    @Override
    public String toString() {
        return scheme.label() + "://" + address;
    }
}
