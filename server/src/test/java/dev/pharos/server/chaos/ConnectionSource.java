package dev.pharos.server.chaos;

/**
 * Gives a client its connection to a server. Owned by the client's thread; another thread closes it after that has
 * ended.
 */
interface ConnectionSource extends AutoCloseable {
    PlainGrpcConnection connection();

    /** Handles a call that was rejected or got no response, and returns whether the client should continue. */
    boolean staysOpen(Throwable rejection);

    @Override
    void close();

    /** Returns a connection to the only server. A failed call means that the server has ended. */
    static ConnectionSource to(int port) {
        PlainGrpcConnection connection = new PlainGrpcConnection(port);
        return new ConnectionSource() {
            @Override
            public PlainGrpcConnection connection() {
                return connection;
            }

            @Override
            public boolean staysOpen(Throwable rejection) {
                return false;
            }

            @Override
            public void close() {
                connection.close();
            }
        };
    }
}
