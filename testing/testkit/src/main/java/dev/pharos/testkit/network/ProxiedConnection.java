package dev.pharos.testkit.network;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** A connection through a proxy, with one thread for each direction. Any thread may end it. */
final class ProxiedConnection {
    private static final int BUFFER = 256 << 10;

    private final ProxyNetwork network;
    private final Route route;
    private final Socket caller;
    private final Socket called;
    private final AtomicInteger openDirections = new AtomicInteger(2);

    private ProxiedConnection(ProxyNetwork network, Route route, Socket caller, Socket called) {
        this.network = network;
        this.route = route;
        this.caller = caller;
        this.called = called;
    }

    /**
     * Starts to forward data in both directions.
     *
     * @param route the direction from the member that made the connection
     */
    static void open(ProxyNetwork network, Route route, Socket caller, Socket called) throws IOException {
        caller.setTcpNoDelay(true);
        called.setTcpNoDelay(true);
        ProxiedConnection proxiedConnection = new ProxiedConnection(network, route, caller, called);
        if (!network.add(proxiedConnection)) {
            proxiedConnection.reset();
            return;
        }
        start("line-" + route, () -> proxiedConnection.carry(route, caller, called));
        start("line-" + route.back(), () -> proxiedConnection.carry(route.back(), called, caller));
    }

    static void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    Route route() {
        return route;
    }

    private void carry(Route direction, Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                if (!network.pass(direction, this)) {
                    return;
                }
                out.write(buffer, 0, read);
            }
            if (network.pass(direction, this)) {
                to.shutdownOutput();
            }
            if (openDirections.decrementAndGet() == 0) {
                end();
            }
        } catch (IOException broken) {
            reset();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    /** Resets the connection on both sides. */
    void reset() {
        network.remove(this);
        reset(caller);
        reset(called);
    }

    /** Closes the connection after both sides have finished. */
    private void end() {
        network.remove(this);
        close(caller);
        close(called);
    }

    static void reset(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
        } catch (IOException closedAlready) {
            return;
        }
        close(socket);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
