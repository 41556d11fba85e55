package dev.pharos.server.network;

import dev.pharos.server.config.ServerOptions.ServiceOptions.SocketOptions;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;

/** Checks that addresses are free to listen on, so that a start can fail before it has written anything. */
public final class AddressCheck {
    private AddressCheck() {}

    /**
     * Binds all TCP addresses and releases them again.
     *
     * @throws ListenException for the first address that can't be bound, or that occurs twice
     */
    public static void check(List<ListenAddress> addresses, SocketOptions sockets) {
        List<ServerSocketChannel> bound = new ArrayList<>();
        try {
            for (ListenAddress address : addresses) {
                if (address instanceof ListenAddress.Tcp tcp && tcp.port() != 0) {
                    bound.add(bind(tcp, sockets));
                }
            }
        } finally {
            bound.forEach(AddressCheck::close);
        }
    }

    private static ServerSocketChannel bind(ListenAddress.Tcp address, SocketOptions sockets) {
        ServerSocketChannel socket = null;
        try {
            socket = ServerSocketChannel.open();
            if (sockets.reusePort() && socket.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)) {
                socket.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            }
            return socket.bind(EventLoops.socketAddress(address));
        } catch (IOException failure) {
            if (socket != null) {
                close(socket);
            }
            throw ListenException.bind(address, failure);
        }
    }

    private static void close(ServerSocketChannel socket) {
        try {
            socket.close();
        } catch (IOException failure) {
            // The socket accepted no connections. If the address is still in use, the start will report it.
        }
    }
}
