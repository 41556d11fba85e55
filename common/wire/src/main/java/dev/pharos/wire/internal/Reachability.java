package dev.pharos.wire.internal;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** What a TCP connection attempt says about an address. */
public enum Reachability {
    /** Something listens at the address. It may be a proxy, or another service that has taken over the port. */
    ACCEPTS,
    /** The machine responds, but no process listens on the port. */
    REFUSES,
    /** There was no response in time, no route, or no address for the host name. */
    SILENT;

    private static final int TIMEOUT_MILLIS = 1000;

    /** Connects to an address, which blocks for up to a second. */
    public static Reachability of(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            return ACCEPTS;
        } catch (ConnectException refused) {
            return REFUSES;
        } catch (IOException undecided) {
            return SILENT;
        }
    }
}
