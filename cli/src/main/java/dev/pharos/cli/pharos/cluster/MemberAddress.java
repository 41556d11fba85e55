package dev.pharos.cli.pharos.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import java.util.Locale;

/**
 * The name and the address of a member on another machine.
 *
 * @param host without the brackets of an IPv6 address
 * @param port for clients; peers use the next one
 */
record MemberAddress(String name, String host, int port) {
    static final String SYNTAX = "NAME=HOST[:PORT]";

    private static final int DEFAULT_PORT = 2379;
    private static final int MAX_PORT = 65_534;

    /** @throws ExitException if the text is not {@link #SYNTAX} */
    static MemberAddress parse(String text) {
        String[] parts = text.split("=", 2);
        try {
            checkArgument(parts.length == 2 && !parts[1].contains("/"), "expected %s, as in m1=10.0.0.1", SYNTAX);
            checkArgument(ProductionClusterDirectory.isMemberName(parts[0]), "choose another name, such as m1");
            HostAndPort address = HostAndPort.fromString(parts[1]).withDefaultPort(DEFAULT_PORT);
            checkArgument(isHost(address.getHost()), "use the IP address or the host name of its machine");
            checkArgument(address.getPort() > 0 && address.getPort() <= MAX_PORT, "the port is out of range");
            return new MemberAddress(parts[0], address.getHost().toLowerCase(Locale.ROOT), address.getPort());
        } catch (IllegalArgumentException invalid) {
            throw ExitException.badArguments(
                    ByteText.ofUnicode("invalid member " + text + ": " + invalid.getMessage()));
        }
    }

    static boolean isHost(String text) {
        return InetAddresses.isInetAddress(text)
                ? !InetAddresses.forString(text).isAnyLocalAddress()
                : text.matches("([A-Za-z0-9][A-Za-z0-9-]*\\.)*[A-Za-z][A-Za-z0-9-]*");
    }

    boolean isLoopback() {
        return host.equals("localhost")
                || (InetAddresses.isInetAddress(host)
                        && InetAddresses.forString(host).isLoopbackAddress());
    }

    /** @throws ExitException if the two members cannot belong to one cluster */
    void requireCompatible(MemberAddress other) {
        if (name.equalsIgnoreCase(other.name) || (host.equals(other.host) && Math.abs(port - other.port) < 2)) {
            throw ExitException.badArguments(this + " conflicts with " + other
                    + "; each member needs its own name, and its own PORT and PORT + 1");
        }
        if (isLoopback() != other.isLoopback()) {
            throw ExitException.badArguments(
                    this + " and " + other + " cannot reach each other, because one has a loopback address");
        }
    }

    String clientUrl() {
        return "https://" + HostAndPort.fromParts(host, port);
    }

    String peerUrl() {
        return "https://" + HostAndPort.fromParts(host, port + 1);
    }

    /** Returns the address to listen on, which cannot be a host name. */
    MemberAddress listener() {
        return InetAddresses.isInetAddress(host) || isLoopback() ? this : new MemberAddress(name, "0.0.0.0", port);
    }

    @Override
    public String toString() {
        return name + "=" + HostAndPort.fromParts(host, port);
    }
}
