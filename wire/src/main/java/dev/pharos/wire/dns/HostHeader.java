package dev.pharos.wire.dns;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The check of the HTTP header {@code Host} that protects a loopback listener against DNS rebinding. */
public final class HostHeader {
    private static final Pattern LOCAL = Pattern.compile("(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");

    private HostHeader() {}

    /** Returns whether the header is missing, or names this machine in a way that no web site can. */
    public static boolean isLocal(@Nullable String host) {
        return host == null || LOCAL.matcher(host).matches();
    }
}
