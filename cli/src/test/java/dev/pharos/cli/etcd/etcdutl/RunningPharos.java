package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.server.KvServer;
import dev.pharos.server.config.ConfigReader;
import dev.pharos.server.config.ConfigResult;
import dev.pharos.server.observation.log.ServerLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Members of Pharos in this JVM, each with its own data directory. */
final class RunningPharos implements AutoCloseable {
    private final List<KvServer> servers;

    private RunningPharos(List<KvServer> servers) {
        this.servers = servers;
    }

    static RunningPharos start(TestMember member, Path data, String... flags) {
        return new RunningPharos(List.of(started(member.flags(data, flags))));
    }

    /** Starts all members in parallel, because none serves without a quorum. */
    static RunningPharos startAll(List<TestMember> members, Path directory, String... flags) {
        List<CompletableFuture<KvServer>> starts = members.stream()
                .map(member -> CompletableFuture.supplyAsync(
                        () -> started(member.flags(directory.resolve(member.name()), flags)),
                        task -> new Thread(task, "start-" + member.name()).start()))
                .toList();
        List<KvServer> servers = new ArrayList<>();
        starts.forEach(start -> servers.add(start.join()));
        return new RunningPharos(servers);
    }

    private static KvServer started(List<String> flags) {
        if (!(ConfigReader.read(flags, Map.of()) instanceof ConfigResult.Options read)) {
            throw new AssertionError("wrong flags: " + flags);
        }
        try {
            return KvServer.start(read.options(), ServerLog.silent(), failure -> {});
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new AssertionError(stopping);
        }
    }

    @Override
    public void close() {
        servers.forEach(KvServer::close);
    }
}
