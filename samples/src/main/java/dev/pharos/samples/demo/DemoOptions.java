package dev.pharos.samples.demo;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;

/**
 * Command-line options of the demo.
 *
 * @param rounds the number of rounds after which the demo ends
 * @param isLive whether a page is shown; otherwise events are printed
 * @param hasHaproxy whether the client uses HAProxy
 */
record DemoOptions(int rounds, boolean isLive, boolean hasHaproxy) {
    private static final Duration LIVE_PAUSE = Duration.ofSeconds(3);
    private static final Duration PLAIN_PAUSE = Duration.ofSeconds(1);

    static final String USAGE = "usage: pharos demo [--haproxy] [--rounds N] [--plain]";

    static final String HELP = """
            Shows two services that stay available while members of the registry and instances are killed.

              --haproxy    put HAProxy between the client and the services, and show its traffic
              --rounds N   stop after N rounds; the exit status is 1 if a call has failed
              --plain      print events instead of a page that is redrawn; the default without a terminal""";

    /**
     * Parses the arguments.
     *
     * @throws IllegalArgumentException if an argument is invalid
     */
    static DemoOptions parse(String... arguments) {
        DemoOptions options = new DemoOptions(Integer.MAX_VALUE, true, false);
        Iterator<String> remaining = List.of(arguments).iterator();
        while (remaining.hasNext()) {
            String argument = remaining.next();
            if (argument.equals("--plain")) {
                options = new DemoOptions(options.rounds, false, options.hasHaproxy);
            } else if (argument.equals("--haproxy")) {
                options = new DemoOptions(options.rounds, options.isLive, true);
            } else if (argument.equals("--rounds") && remaining.hasNext()) {
                options = new DemoOptions(Integer.parseInt(remaining.next()), options.isLive, options.hasHaproxy);
            } else {
                throw new IllegalArgumentException(argument);
            }
        }
        return options;
    }

    /** The pause after each event. */
    Duration pause() {
        return isLive ? LIVE_PAUSE : PLAIN_PAUSE;
    }
}
