package dev.pharos.client.internal.channel;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/** An address that neither accepts nor refuses connections, like a host behind a firewall that drops packets. */
final class UnresponsiveSocket implements AutoCloseable {
    private static final int CONNECT_MILLIS = 100;

    private final ServerSocket serverSocket;
    private final List<Socket> backlog = new ArrayList<>();

    /** Fills the backlog of a socket that never accepts. The kernel then drops further connection attempts. */
    UnresponsiveSocket() throws IOException {
        serverSocket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        while (fillBacklog()) {
            // There was still room in the backlog.
        }
    }

    private boolean fillBacklog() throws IOException {
        Socket socket = new Socket();
        backlog.add(socket);
        try {
            socket.connect(address(), CONNECT_MILLIS);
            return true;
        } catch (SocketTimeoutException backlogFull) {
            return false;
        }
    }

    SocketAddress address() {
        return serverSocket.getLocalSocketAddress();
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : backlog) {
            socket.close();
        }
        serverSocket.close();
    }
}
