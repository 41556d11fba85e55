package dev.pharos.client.metrics;

/** The counters and gauges of a client. Calls are reported with {@link ClientMetrics#recordCall}. */
public enum ClientMeter {
    /** Retried calls. */
    RETRIES("repetitions", MeterType.COUNTER),
    /** Established connections, including reconnects. */
    CONNECTIONS("connections", MeterType.COUNTER),
    /** Open streams, including those that wait for a connection. */
    STREAMS("streams", MeterType.GAUGE),
    /** Open watches. */
    WATCHERS("watchers", MeterType.GAUGE),
    /** Leases that the client keeps alive. */
    LEASES("leases", MeterType.GAUGE),
    /** Successful renewals. */
    RENEWALS("leases.renewals", MeterType.COUNTER),
    /** Leases that were lost while the client was keeping them alive. */
    LEASE_LOSSES("leases.losses", MeterType.COUNTER);

    /** The type of a meter. */
    public enum MeterType {
        /** Only increases. */
        COUNTER,
        /** Increases and decreases. */
        GAUGE
    }

    private final String metricName;
    private final MeterType type;

    ClientMeter(String suffix, MeterType type) {
        this.metricName = "pharos.client." + suffix;
        this.type = type;
    }

    /** Returns the name in metrics registries. */
    public String metricName() {
        return metricName;
    }

    public MeterType type() {
        return type;
    }
}
