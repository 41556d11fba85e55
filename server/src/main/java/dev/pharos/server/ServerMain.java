package dev.pharos.server;

import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.server.config.ConfigReader;
import dev.pharos.server.config.ConfigResult;
import dev.pharos.server.config.ConfigResult.Failure;
import dev.pharos.server.config.ConfigResult.Options;
import dev.pharos.server.config.ConfigResult.ShowHelp;
import dev.pharos.server.config.ConfigResult.ShowVersion;
import dev.pharos.server.observation.log.JulBridge;
import dev.pharos.server.observation.log.LogOptions;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.platform.OperatingSystem;
import dev.pharos.wire.internal.platform.Shell;
import java.io.PrintStream;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The entry point of the server: reads its configuration, then runs a member until a signal stops it. */
public final class ServerMain {
    private static final String DNS_CACHE_SECONDS = "2";
    private static final String STANDARD_ERROR = "2";

    private ServerMain() {}

    public static void main(String[] arguments) {
        shortenDnsCacheTtl();
        Map<String, String> environment = System.getenv();
        // Help, version and configuration errors go to the terminal; everything else goes to the log.
        List<String> flags = Shell.typedArguments(arguments);
        ConfigReader.read(flags.subList(flags.indexOf("server") == 0 ? 1 : 0, flags.size()), environment)
                .accept(new ConfigResultHandler(environment, System.out, System.err));
    }

    /**
     * A member may restart at another IP address, as in Kubernetes. By default, the JVM caches the old address for 30
     * seconds, and a failed lookup for 10 seconds.
     */
    private static void shortenDnsCacheTtl() {
        Security.setProperty("networkaddress.cache.ttl", DNS_CACHE_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", DNS_CACHE_SECONDS);
    }

    private record ConfigResultHandler(Map<String, String> environment, PrintStream out, PrintStream err)
            implements ConfigResult.Handler {
        @Override
        public void options(Options result) {
            ServerLog log = ServerLog.open(result.options().diagnostics().log());
            JulBridge.install(log);
            log.info("starting Pharos")
                    .with("pharos-version", BuildInfo.current().version())
                    .with("git-sha", BuildInfo.current().commit())
                    .write();
            result.notices().forEach(logEntry -> log.write(logEntry.level(), logEntry.message(), logEntry.fields()));
            new ServerProcess(result.options(), environment, log).run(() -> {
                if (System.getProperty("pharos.terminals", "").contains(STANDARD_ERROR)) {
                    boolean unused = log.flush(Duration.ofSeconds(1));
                    err.print(StartupLog.forTerminal(result.options()));
                }
            });
        }

        @Override
        public void help(ShowHelp help) {
            err.print(help.stderr());
            out.print(help.stdout());
            exit(0);
        }

        @Override
        public void version(ShowVersion version) {
            BuildInfo build = BuildInfo.current();
            String machine = System.getProperty("os.arch", "").replace("aarch64", "arm64");
            out.println("etcd Version: " + EtcdVersions.SERVER);
            out.println("Git SHA: " + (build.commit().isEmpty() ? "Not provided" : build.commit()));
            out.println("Go Version: none (Java " + Runtime.version().feature() + ")");
            out.println("Go OS/Arch: " + OperatingSystem.goName() + "/" + machine);
            out.println(build.line());
            exit(0);
        }

        @Override
        public void failure(Failure failure) {
            err.print(failure.stderr());
            ServerLog log = ServerLog.open(LogOptions.defaults());
            failure.notices().forEach(logEntry -> log.write(logEntry.level(), logEntry.message(), logEntry.fields()));
            log.close();
            exit(failure.exitCode());
        }

        private void exit(int code) {
            out.flush();
            err.flush();
            Runtime.getRuntime().halt(code);
        }
    }
}
