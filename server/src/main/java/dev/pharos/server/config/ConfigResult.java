package dev.pharos.server.config;

import java.util.List;

/** The result of reading the configuration: what the process does next. */
public sealed interface ConfigResult {
    void accept(Handler handler);

    /** Log the notices, then start a server. */
    record Options(ServerOptions options, List<EarlyLogEntry> notices) implements ConfigResult {
        public Options {
            notices = List.copyOf(notices);
        }

        @Override
        public void accept(Handler handler) {
            handler.options(this);
        }
    }

    /** Print both texts and exit with 0. */
    record ShowHelp(String stderr, String stdout) implements ConfigResult {
        @Override
        public void accept(Handler handler) {
            handler.help(this);
        }
    }

    /** Print the version and exit with 0. */
    record ShowVersion() implements ConfigResult {
        @Override
        public void accept(Handler handler) {
            handler.version(this);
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
        public void accept(Handler handler) {
            handler.failure(this);
        }
    }

    /** One method per result. */
    interface Handler {
        void options(Options options);

        void help(ShowHelp help);

        void version(ShowVersion version);

        void failure(Failure failure);
    }
}
