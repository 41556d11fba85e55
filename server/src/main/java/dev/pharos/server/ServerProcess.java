package dev.pharos.server;

import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.server.cluster.bootstrap.Bootstrap.MemberRemovedException;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.process.ServiceNotifier;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CountDownLatch;

/** Runs one member for the lifetime of the process, until a signal or a fatal failure stops it. */
final class ServerProcess {
    private static final int EXIT_FAILURE = 1;

    private final ServerOptions options;
    private final Map<String, String> environment;
    private final ServerLog log;
    private volatile boolean isRemoved;

    ServerProcess(ServerOptions options, Map<String, String> environment, ServerLog log) {
        this.options = options;
        this.environment = environment;
        this.log = log;
    }

    /** Runs the member. Never returns: a signal terminates the process, which its parent process can detect. */
    void run(Runnable onReady) {
        try {
            rejectUnsupportedOptions();
            activateFailpoints();
            new PreflightCheck(options, log).run();
            ServiceNotifier notifier = new ServiceNotifier(environment, log);
            KvServer server = KvServer.start(options, log, this::onFailure);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(server, notifier), "shutdown"));
            notifier.ready();
            onReady.run();
            new CountDownLatch(1).await();
        } catch (InterruptedException | RuntimeException | Error failure) {
            String reason = String.valueOf(failure.getMessage());
            log.warn("failed to start").with("error", reason).write();
            log.fatal(PreflightCheck.describe(failure)).with("error", reason).write();
            log.close();
            Runtime.getRuntime().halt(EXIT_FAILURE);
        }
    }

    private void rejectUnsupportedOptions() {
        List<String> unsupported = options.unsupported();
        if (!unsupported.isEmpty()) {
            throw new ServerStartException(String.join(", ", unsupported)
                    + " is not supported; use --initial-cluster, --discovery-srv or --discovery-token instead");
        }
    }

    private void activateFailpoints() throws InterruptedException {
        if (!options.diagnostics().hasFailpoints()) {
            if (environment.keySet().stream().anyMatch(name -> name.matches("GOFAIL_.*|PHAROS_FAILPOINTS"))) {
                log.warn("ignoring failpoint environment variables; unset them, or add --enable-failpoints in tests")
                        .write();
            }
            return;
        }
        log.warn("--enable-failpoints is set: faults can be injected into this member; use this flag only in tests")
                .write();
        Failpoint.Controller controller = ServiceLoader.load(Failpoint.Controller.class)
                .findFirst()
                .orElseThrow(() -> new ServerStartException("--enable-failpoints requires the pharos-failpoints jar,"
                        + " which packages do not include; start from a source tree, or remove the flag"));
        try {
            controller.start(environment);
        } catch (IllegalArgumentException malformed) {
            throw new ServerStartException("failpoints: " + malformed.getMessage(), malformed);
        }
    }

    /**
     * Halts the process after a fatal failure. The server hasn't acknowledged anything since the failure, so the next
     * start recovers everything that it did acknowledge. The process halts even if logging fails too, for example
     * because no file descriptor is left to load a class: a broken member must not keep running.
     */
    private void onFailure(Throwable cause) {
        boolean isExiting = false;
        try {
            if (cause instanceof MemberRemovedException) {
                exitAfterRemoval();
                isExiting = true;
            } else {
                log.fatal("the member cannot continue").with(cause).write();
                log.close();
            }
        } finally {
            if (!isExiting) {
                Runtime.getRuntime().halt(EXIT_FAILURE);
            }
        }
    }

    /** Exits with status 0, so that the supervisor doesn't restart a removed member. */
    private void exitAfterRemoval() {
        isRemoved = true;
        log.warn("server error").with("error", MemberRemovedException.TEXT).write();
        log.warn("data-dir used by this member must be removed").write();
        new Thread(() -> Runtime.getRuntime().exit(0), "end").start();
    }

    private void shutDown(KvServer server, ServiceNotifier notifier) {
        notifier.stopping();
        if (!isRemoved) {
            log.info("received signal; shutting down")
                    .with("signal", "terminated")
                    .write();
        }
        server.close();
        log.close();
    }
}
