package dev.pharos.haproxy.runtime;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.regex.Pattern;

/** Parses the address of a socket in HAProxy's notation: {@code /run/haproxy.sock} or {@code 127.0.0.1:9999}. */
final class SocketAddressParser {
    private static final Pattern FAMILY = Pattern.compile("^(unix|ipv4|ipv6)@");

    private SocketAddressParser() {}

    static SocketAddress of(String text) {
        String plain = FAMILY.matcher(text).replaceFirst("");
        if (plain.startsWith("/")) {
            return UnixDomainSocketAddress.of(plain);
        }
        int colon = plain.lastIndexOf(':');
        if (colon <= 0 || !plain.substring(colon + 1).matches("[0-9]{1,5}")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is neither the absolute path of a socket nor an address with a port");
        }
        return new InetSocketAddress(plain.substring(0, colon), Integer.parseInt(plain.substring(colon + 1)));
    }
}
