package dev.pharos.client.model;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The client address of a member.
 *
 * @param text the address as it was configured, for messages
 * @param scheme the scheme of the address, if it has one
 * @param address {@code host:port}, or the path of a Unix domain socket
 */
public record Endpoint(String text, Scheme scheme, String address) {
    /** The scheme of an endpoint, which determines whether the connection uses TLS. */
    public enum Scheme {
        /** No scheme was given. The connection uses TLS if TLS options are set. */
        NONE,
        HTTP,
        HTTPS,
        UNIX,
        UNIXS
    }

    private static final int MAX_PORT = 65_535;

    /**
     * Parses {@code host:port}, {@code http://host:port}, {@code https://host:port}, {@code unix:path} or
     * {@code unixs:path}. Ignores a path behind the port.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static Endpoint parse(String text) {
        if (!text.startsWith("unix") && text.contains("@")) {
            throw new IllegalArgumentException("invalid endpoint \"..." + text.substring(text.lastIndexOf('@'))
                    + "\": the URL must not contain a user or password; specify the credentials separately");
        }
        Scheme scheme = schemeOf(text);
        String rest = text;
        if (scheme != Scheme.NONE) {
            rest = text.substring(text.indexOf(':') + 1);
            rest = rest.startsWith("//") ? rest.substring(2) : rest;
        }
        if (isPath(scheme)) {
            require(!rest.isEmpty(), text, "the socket path is missing");
            return new Endpoint(text, scheme, rest);
        }
        int end = rest.indexOf('/');
        String address = end < 0 ? rest : rest.substring(0, end);
        int colon = address.lastIndexOf(':');
        require(colon > 0 && colon + 1 < address.length(), text, "expected host:port");
        boolean hasOneColon = address.indexOf(':') == colon;
        require(
                hasOneColon || (address.startsWith("[") && address.charAt(colon - 1) == ']'),
                text,
                "expected host:port");
        require(isPort(address.substring(colon + 1)), text, "the port must be a number up to " + MAX_PORT);
        return new Endpoint(text, scheme, withoutDot(address.substring(0, colon)) + address.substring(colon));
    }

    /** A fully qualified name may end in a dot, which certificates don't contain. */
    private static String withoutDot(String host) {
        return host.length() > 1 && host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    private static Scheme schemeOf(String text) {
        if (text.startsWith("unix:")) {
            return Scheme.UNIX;
        }
        if (text.startsWith("unixs:")) {
            return Scheme.UNIXS;
        }
        int separator = text.indexOf("://");
        if (separator < 0) {
            return Scheme.NONE;
        }
        return switch (text.substring(0, separator)) {
            case "http" -> Scheme.HTTP;
            case "https" -> Scheme.HTTPS;
            default ->
                throw new IllegalArgumentException(
                        "invalid endpoint \"" + text + "\": the scheme must be http, https, unix or unixs");
        };
    }

    private static boolean isPath(Scheme scheme) {
        return scheme == Scheme.UNIX || scheme == Scheme.UNIXS;
    }

    private static boolean isPort(String digits) {
        return digits.length() <= 5
                && digits.chars().allMatch(c -> c >= '0' && c <= '9')
                && Integer.parseInt(digits) <= MAX_PORT;
    }

    private static void require(boolean holds, String text, String reason) {
        if (!holds) {
            throw new IllegalArgumentException("invalid endpoint \"" + text + "\": " + reason);
        }
    }

    /** Returns whether the scheme rules out TLS. */
    public boolean isPlaintext() {
        return scheme == Scheme.HTTP || scheme == Scheme.UNIX;
    }

    /** Returns the host without the brackets of an IPv6 address; empty for a Unix domain socket. */
    public String host() {
        if (isPath(scheme)) {
            return "";
        }
        String host = address.substring(0, address.lastIndexOf(':'));
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /** Returns the port; 0 for a Unix domain socket. */
    public int port() {
        return isPath(scheme) ? 0 : Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Returns the path of a Unix domain socket. */
    public Optional<Path> path() {
        return isPath(scheme) ? Optional.of(Path.of(address)) : Optional.empty();
    }

    @Override
    public String toString() {
        return text;
    }
}
