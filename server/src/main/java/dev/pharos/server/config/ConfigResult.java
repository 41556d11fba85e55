package dev.pharos.server.config;

import java.util.List;

/** The result of reading the configuration: what the program does next. */
public sealed interface ConfigResult {
    <R> R accept(Handler<R> handler);

    /** Log the notices, then start a server. */
    record Options(ServerOptions options, List<EarlyLogEntry> notices) implements ConfigResult {
        public Options {
            notices = List.copyOf(notices);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.options(this);
        }
    }

    /** Print both texts and exit with 0. */
    record ShowHelp(String stderr, String stdout) implements ConfigResult {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.help(this);
        }
    }

    /** Print the version and exit with 0. */
    record ShowVersion() implements ConfigResult {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.version(this);
        }
    }

    /**
     * Report the reason and exit.
     *
     * @param stderr text to print unchanged, often empty
     * @param notices log entries; the last one is the reason unless {@code stderr} contains it
     */
    record Failure(int exitCode, String stderr, List<EarlyLogEntry> notices) implements ConfigResult {
        public Failure {
            stderr = Passwords.hideInUrls(stderr);
            notices = List.copyOf(notices);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.failure(this);
        }
    }

    /** One method per result. */
    interface Handler<R> {
        R options(Options options);

        R help(ShowHelp help);

        R version(ShowVersion version);

        R failure(Failure failure);
    }
}
