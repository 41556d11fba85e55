package dev.pharos.server.observation.log;

import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Redirects {@code java.util.logging}, and with it {@code System.Logger}, to a {@link ServerLog}: all messages of our
 * own code, and warnings and errors of libraries. The JDK's own handlers are removed, so that nothing else writes to
 * standard error. A process has one such destination.
 */
public final class JulBridge {
    // The JDK drops loggers, and their levels, that are not referenced.
    private static final Logger ROOT = Logger.getLogger("");
    private static final Logger PHAROS = Logger.getLogger("dev.pharos");
    private static final Logger NETTY_ACCEPT = Logger.getLogger("io.netty.bootstrap.ServerBootstrap");
    private static final Logger GRPC_SERVER = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    private JulBridge() {}

    public static void install(ServerLog log) {
        LogManager.getLogManager().reset();
        ROOT.addHandler(new Bridge(log));
        ROOT.setLevel(Level.WARNING);
        PHAROS.setLevel(julLevel(log));
        // gRPC sets a TCP option on every connection, and Netty logs a warning for each one on a Unix socket.
        NETTY_ACCEPT.setLevel(Level.SEVERE);
        // It logs a warning with a stack trace for errors that any client can cause.
        GRPC_SERVER.setLevel(Level.SEVERE);
    }

    private static Level julLevel(ServerLog log) {
        if (log.isEnabled(LogLevel.DEBUG)) {
            return Level.FINE;
        }
        if (log.isEnabled(LogLevel.INFO)) {
            return Level.INFO;
        }
        return log.isEnabled(LogLevel.WARN) ? Level.WARNING : Level.SEVERE;
    }

    private static final class Bridge extends Handler {
        private final ServerLog log;
        private final Formatter formatter = new SimpleFormatter();

        Bridge(ServerLog log) {
            this.log = log;
        }

        @Override
        public void publish(LogRecord entry) {
            LogEntry line = log.entry(level(entry), formatter.formatMessage(entry), caller(entry.getLoggerName()));
            Throwable thrown = entry.getThrown();
            if (thrown != null) {
                line = line.with(thrown);
            }
            line.write();
        }

        private static LogLevel level(LogRecord entry) {
            int value = entry.getLevel().intValue();
            if (value >= Level.SEVERE.intValue()) {
                return LogLevel.ERROR;
            }
            if (value >= Level.WARNING.intValue()) {
                return LogLevel.WARN;
            }
            return value >= Level.INFO.intValue() ? LogLevel.INFO : LogLevel.DEBUG;
        }

        private static String caller(String logger) {
            if (logger == null || logger.isEmpty()) {
                return "unknown";
            }
            int end = logger.lastIndexOf('.');
            return end < 0
                    ? logger
                    : logger.substring(logger.lastIndexOf('.', end - 1) + 1, end) + "/" + logger.substring(end + 1);
        }

        @Override
        public void flush() {
            // The log flushes itself.
        }

        @Override
        public void close() {
            // The owner of the log closes it.
        }
    }
}
