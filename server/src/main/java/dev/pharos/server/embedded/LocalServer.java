package dev.pharos.server.embedded;

import dev.pharos.server.KvServer;
import dev.pharos.server.config.ConfigReader;
import dev.pharos.server.config.ConfigResult;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.Internal;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One member of a {@link LocalCluster}. The member keeps its data directory and its addresses when it is restarted.
 * Only the thread that owns the cluster may start or stop the member. The accessors are thread-safe.
 */
public final class LocalServer {
    private final LocalMemberAddress address;
    private final Path dataDir;
    private final List<String> arguments;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile @Nullable KvServer server;

    LocalServer(LocalMemberAddress address, Path dataDir, List<String> flags) {
        this.address = address;
        this.dataDir = dataDir;
        this.arguments = new ArrayList<>(List.of(
                "--name=" + address.name(),
                "--data-dir=" + dataDir,
                "--listen-client-urls=" + address.clientUrl(),
                "--advertise-client-urls=" + address.clientUrl(),
                "--listen-peer-urls=" + address.peerUrl(),
                "--initial-advertise-peer-urls=" + address.peerUrl()));
        this.arguments.addAll(flags);
    }

    /**
     * Starts the member and blocks until it serves requests, which requires a quorum. This method does nothing if the
     * member is already running.
     *
     * @param flags more command-line flags for this start
     * @throws RuntimeException if it can't start; the message says why, and nothing is left running
     */
    public void start(String... flags) throws InterruptedException {
        if (server == null) {
            failure.set(null);
            server = KvServer.start(options(flags), ServerLog.silent(), failure::set);
        }
    }

    private ServerOptions options(String... flags) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(flags));
        if (!(ConfigReader.read(all, Map.of()) instanceof ConfigResult.Options read)) {
            throw new ServerStartException("invalid flags: " + all);
        }
        return read.options();
    }

    /** Stops the member. Does nothing if it isn't running. */
    public void stop() {
        KvServer running = server;
        if (running != null) {
            server = null;
            running.close();
        }
    }

    public boolean isRunning() {
        return server != null;
    }

    /**
     * Returns the running server.
     *
     * @throws IllegalStateException if the member isn't running
     * @hidden
     */
    @Internal
    public KvServer server() {
        KvServer running = server;
        if (running == null) {
            throw new IllegalStateException(address.name() + " is not running");
        }
        return running;
    }

    /** Returns why the member has failed since its last start, or an empty result if it has not failed. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    public LocalMemberAddress address() {
        return address;
    }

    /** Returns the data directory. */
    public Path dataDir() {
        return dataDir;
    }

    /** Returns the client URL, as {@code http://host:port}. */
    public String clientUrl() {
        return address.clientUrl();
    }

    /** Returns the client address, as {@code host:port}. */
    public String endpoint() {
        return URI.create(address.clientUrl()).getAuthority();
    }

    /** Returns the peer URL. */
    public String peerUrl() {
        return address.peerUrl();
    }
}
