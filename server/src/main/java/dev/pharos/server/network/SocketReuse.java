package dev.pharos.server.network;

/** Socket options that let a listening socket share its address. */
public enum SocketReuse {
    /**
     * {@code SO_REUSEPORT}: several sockets may listen on the port, and the kernel distributes connections among them.
     */
    PORT,
    /**
     * {@code SO_REUSEADDR}: the address may still have closing connections of an earlier socket. On Unix systems this
     * is always on.
     */
    ADDRESS
}
