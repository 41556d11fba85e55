package dev.pharos.server;

import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.backend.NativeLibraryException;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.UnusableDataDirException;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.server.config.MemberUrls;
import dev.pharos.server.config.SecuritySetupException;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.ServiceOptions.SocketOptions;
import dev.pharos.server.network.AddressCheck;
import dev.pharos.server.network.ListenAddress;
import dev.pharos.server.network.ListenException;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.process.ListenUrls;
import dev.pharos.wire.internal.platform.ListeningSockets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks, before a member starts and writes data, that its data directory and its listen addresses are usable. */
record PreflightCheck(ServerOptions options, ServerLog log) {
    private static final Duration PORT_WAIT_TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_INTERVAL_MILLIS = 100;

    private static final int CLIENT_PORT = 2379;
    private static final int PEER_PORT = 2380;
    private static final int OFFSET_STEP = 10;
    private static final int MAX_OFFSETS = 100;

    /**
     * Waits for the addresses if this data directory has been in use before: the previous process may still be
     * stopping.
     *
     * @throws UnusableDataDirException if the data directory belongs to another application
     * @throws ListenException if an address can't be listened on
     */
    void run() throws InterruptedException {
        DataDir dir = DataDir.at(options.member().dataDir(), options.member().walDir());
        dir.requireNoForeignContent();
        long startNanos = System.nanoTime();
        long timeoutNanos = dir.hasMember() ? PORT_WAIT_TIMEOUT.toNanos() : 0;
        boolean isLogged = false;
        while (true) {
            try {
                AddressCheck.check(listenAddresses(), options.service().sockets());
                return;
            } catch (ListenException failure) {
                if (failure.takenPort().isEmpty() || System.nanoTime() - startNanos >= timeoutNanos) {
                    throw failure;
                }
                if (!isLogged) {
                    isLogged = true;
                    log.warn("waiting: " + describe(failure))
                            .with("timeout", PORT_WAIT_TIMEOUT)
                            .write();
                }
                Thread.sleep(RETRY_INTERVAL_MILLIS);
            }
        }
    }

    private List<ListenAddress> listenAddresses() {
        MemberUrls urls = options.member().urls();
        return Stream.of(urls.listenClient(), urls.listenPeer(), urls.listenClientHttp(), urls.listenMetrics())
                .flatMap(flag -> new ListenUrls(flag).addresses().stream())
                .toList();
    }

    /** Returns a one-sentence log message that explains why startup failed and what to do about it. */
    static String describe(Throwable failure) {
        if (failure instanceof ListenException listen && listen.takenPort().isPresent()) {
            int port = listen.takenPort().getAsInt();
            return "port " + port + " is in use by "
                    + ListeningSockets.describeListener(port).orElse("another process")
                    + "; stop that process, or start this server on other ports with: " + commandForAnotherServer();
        }
        if (failure instanceof SecuritySetupException) {
            return "the security configuration is invalid";
        }
        if (failure instanceof ListenException) {
            return "cannot listen on a configured address";
        }
        if (failure instanceof NativeLibraryException) {
            return "the storage engine cannot be loaded";
        }
        if (failure instanceof UnusableDataDirException
                || failure instanceof BackendException
                || failure instanceof StorageException) {
            return "the data directory cannot be used";
        }
        // etcd has this message for all other failures.
        return "discovery failed";
    }

    private static String commandForAnotherServer() {
        int offset = OFFSET_STEP;
        while (offset < OFFSET_STEP * MAX_OFFSETS && !areFree(CLIENT_PORT + offset, PEER_PORT + offset)) {
            offset += OFFSET_STEP;
        }
        return System.getProperty("pharos.command", "bin/pharos") + " --port-offset " + offset;
    }

    private static boolean areFree(int... ports) {
        try {
            AddressCheck.check(
                    IntStream.of(ports)
                            .mapToObj(port -> ListenAddress.tcp("localhost", port))
                            .toList(),
                    SocketOptions.NO_REUSE);
            return true;
        } catch (ListenException inUse) {
            return false;
        }
    }
}
