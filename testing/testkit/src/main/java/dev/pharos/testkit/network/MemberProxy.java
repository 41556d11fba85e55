package dev.pharos.testkit.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

/**
 * The proxy in front of a member. One thread accepts connections, and each connection to the member is made on its own
 * thread.
 */
final class MemberProxy {
    private static final int CONNECT_MILLIS = 2_000;
    private static final int BACKLOG = 200;

    private final ProxyNetwork network;
    private final String member;
    private final int target;
    private final ServerSocket door;

    /**
     * Starts the proxy on a free port.
     *
     * @param target the port of the member
     */
    MemberProxy(ProxyNetwork network, String member, int target) throws IOException {
        this.network = network;
        this.member = member;
        this.target = target;
        this.door = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        ProxiedConnection.start("gate-" + member, this::take);
    }

    int port() {
        return door.getLocalPort();
    }

    private void take() {
        try {
            while (!door.isClosed()) {
                Socket caller = door.accept();
                ProxiedConnection.start("gate-" + member + "-connecting", () -> connect(caller));
            }
        } catch (IOException closed) {
            close();
        }
    }

    private void connect(Socket caller) {
        Optional<String> from = network.identifier().find(caller.getPort(), port());
        if (from.isEmpty() || !network.mayConnect(new Route(from.get(), member))) {
            ProxiedConnection.reset(caller);
            return;
        }
        Socket called = new Socket();
        try {
            called.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target), CONNECT_MILLIS);
            ProxiedConnection.open(network, new Route(from.get(), member), caller, called);
        } catch (IOException unreachable) {
            ProxiedConnection.reset(caller);
            ProxiedConnection.reset(called);
        }
    }

    void close() {
        try {
            door.close();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
