package dev.pharos.server;

import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DataDirContent;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.server.config.MemberUrls;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.StorageOptions.Durability;
import dev.pharos.server.observation.log.ServerLog;
import java.util.List;

/** Writes the first lines of the log: the effective options and the state of the data directory. */
final class StartupLog {
    private StartupLog() {}

    static void write(ServerLog log, ServerOptions options, DataDir dir, long heapBytes) {
        MemberUrls urls = options.member().urls();
        log.info("configuring peer listeners")
                .with("listen-peer-urls", texts(urls.listenPeer()))
                .write();
        log.info("configuring client listeners")
                .with("listen-client-urls", texts(urls.listenClient()))
                .write();
        log.info("starting an etcd server")
                .with("etcd-version", EtcdVersions.SERVER)
                .with("name", options.member().name())
                .with("data-dir", dir.root().toString())
                .with("wal-dir", dir.log().toString())
                .with("heartbeat-interval", options.raft().heartbeat())
                .with("election-timeout", options.raft().election())
                .with("snapshot-count", options.raft().snapshotCount())
                .with("listen-client-urls", texts(urls.listenClient()))
                .with("advertise-client-urls", texts(urls.advertiseClient()))
                .with("listen-peer-urls", texts(urls.listenPeer()))
                .with("initial-advertise-peer-urls", texts(urls.advertisePeer()))
                .with("listen-metrics-urls", texts(urls.listenMetrics()))
                .with("initial-cluster", options.bootstrap().initialCluster())
                .with("quota-backend-bytes", options.storage().quotaBytes().orElse(0))
                .with("max-request-bytes", options.service().limits().maxRequestBytes())
                .with("java-version", Runtime.version().toString())
                .with("max-heap-bytes", heapBytes)
                .write();
        if (options.storage().durability() == Durability.UNSAFE) {
            log.warn("--unsafe-no-fsync is set: acknowledged writes may be lost if this machine crashes or loses power")
                    .write();
        }
        if (options.member().forceNewCluster()) {
            log.warn("--force-new-cluster is set: removing all other members from the cluster; keep them stopped")
                    .write();
            log.warn("--force-new-cluster may reuse revisions, so fencing tokens can decrease and watches can miss"
                            + " changes; use `pharos cluster recover` to prevent this")
                    .write();
        }
        boolean hasData = dir.inspect() instanceof DataDirContent.PharosMember;
        log.info(hasData ? "server has already been initialized" : "Initialize and start etcd server")
                .with("data-dir", dir.root().toString())
                .with("dir-type", hasData ? "member" : "empty")
                .write();
    }

    /** Returns the plain-text summary that is printed on a terminal after startup. */
    static String forTerminal(ServerOptions options) {
        List<ServerUrl> urls = options.member().urls().listenClient();
        String url = reachable(urls.get(0));
        String console = options.member().urls().listenClientHttp().stream()
                .findFirst()
                .map(StartupLog::reachable)
                .orElse(url);
        boolean isDefault = url.matches("http://(localhost|127\\.0\\.0\\.1):2379");
        return "\nPharos " + BuildInfo.current() + " is ready. Press Ctrl-C to stop.\n"
                + "  clients  " + String.join(", ", texts(urls)) + "\n"
                + (options.service().http().console().isEnabled() && console.startsWith("http")
                        ? "  console  " + console + "/ui/\n"
                        : "")
                + "  try      etcdctl" + (isDefault ? "" : " --endpoints " + url) + " put greeting hello\n"
                + "           pharos help\n\n";
    }

    private static String reachable(ServerUrl listening) {
        return listening.toString().replace("//0.0.0.0:", "//localhost:").replace("//[::]:", "//localhost:");
    }

    private static List<String> texts(List<ServerUrl> urls) {
        return urls.stream().map(ServerUrl::toString).toList();
    }
}
