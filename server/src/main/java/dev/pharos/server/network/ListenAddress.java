package dev.pharos.server.network;

import java.nio.file.Path;

/** A TCP address or Unix socket to listen on. */
public sealed interface ListenAddress {
    static ListenAddress tcp(String host, int port) {
        return new Tcp(host, port);
    }

    static ListenAddress unix(Path path) {
        return new Unix(path);
    }

    /** A TCP address. An empty host means all interfaces; port 0 means any free port. */
    record Tcp(String host, int port) implements ListenAddress {
        @Override
        public String toString() {
            return "tcp " + (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /** A Unix socket. An existing file is considered the socket of an earlier run and replaced. */
    record Unix(Path path) implements ListenAddress {
        @Override
        public String toString() {
            return "unix " + path;
        }
    }
}
