package dev.pharos.samples.demo;

import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Command-line options of the demo.
 *
 * @param rounds the number of rounds after which the demo ends
 * @param isLive whether a page is shown; otherwise events are printed
 * @param hasHaproxy whether the client uses HAProxy
 * @param hasSites whether it shows two sites instead
 */
record DemoOptions(int rounds, boolean isLive, boolean hasHaproxy, boolean hasSites) {
    private static final Duration LIVE_PAUSE = Duration.ofSeconds(3);
    private static final Duration PLAIN_PAUSE = Duration.ofSeconds(1);

    static final String USAGE = "usage: pharos demo [--haproxy | --sites] [--rounds N] [--plain]";

    static final String HELP = """
            Shows two services that stay available while Pharos members and service instances are killed.

              --haproxy    put HAProxy between the client and the services, and show its traffic
              --sites      instead, show calls failing over to a second site and back; one round by default
              --rounds N   stop after N rounds; the exit status is 1 if a call has failed
              --plain      print an event log instead of the status page; the default without a terminal""";

    /**
     * Parses the arguments.
     *
     * @throws IllegalArgumentException if an argument is invalid
     */
    static DemoOptions parse(String... arguments) {
        OptionalInt rounds = OptionalInt.empty();
        Set<String> switches = new HashSet<>();
        Iterator<String> remaining = List.of(arguments).iterator();
        while (remaining.hasNext()) {
            String argument = remaining.next();
            if (argument.equals("--rounds") && remaining.hasNext()) {
                rounds = OptionalInt.of(Integer.parseInt(remaining.next()));
            } else if (Set.of("--plain", "--haproxy", "--sites").contains(argument)) {
                switches.add(argument);
            } else {
                throw new IllegalArgumentException(argument);
            }
        }
        boolean hasSites = switches.contains("--sites");
        if (hasSites && switches.contains("--haproxy")) {
            throw new IllegalArgumentException("--haproxy");
        }
        return new DemoOptions(
                rounds.orElse(hasSites ? 1 : Integer.MAX_VALUE),
                !switches.contains("--plain"),
                switches.contains("--haproxy"),
                hasSites);
    }

    /** The pause after each event. */
    Duration pause() {
        return isLive ? LIVE_PAUSE : PLAIN_PAUSE;
    }
}
