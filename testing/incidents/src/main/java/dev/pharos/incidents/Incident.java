package dev.pharos.incidents;

/** What happens to a service. Unless the description says otherwise, it affects one instance. */
enum Incident {
    NONE("Nothing happens"),
    TERM_WITH_HOOK("SIGTERM, with a shutdown hook"),
    TERM("SIGTERM, without a hook"),
    KILL("kill -9"),
    STOP("SIGSTOP"),
    STATUS_500("Responds with 500"),
    STATUS_503("Responds with 503"),
    HALF_503("Responds with 503 to half of the calls"),
    SLOW("500 ms slower"),
    HUNG("Its handler hangs"),
    COLD("A new instance is slow for 10 s"),
    DROPPED_PACKETS("Its host drops all packets"),
    REPLACED("All but one are killed and replaced"),
    PORT_REUSED("Killed, and its port is reused"),
    PORTS_REUSED("All but one are killed, and their ports are reused"),
    ONLY_PORT_REUSED("The only instance is killed, and its port is reused"),
    KILL_IN_OUTAGE("kill -9 while the registry is down"),
    RESTART_IN_OUTAGE("The caller restarts while the registry is down");

    final String description;

    Incident(String description) {
        this.description = description;
    }

    boolean needsOutage() {
        return this == KILL_IN_OUTAGE || this == RESTART_IN_OUTAGE;
    }

    int victims(int instances) {
        return switch (this) {
            case REPLACED, PORTS_REUSED -> instances - 1;
            case COLD -> 0;
            default -> 1;
        };
    }

    int survivors(int instances) {
        return this == ONLY_PORT_REUSED ? 0 : instances - victims(instances);
    }
}
