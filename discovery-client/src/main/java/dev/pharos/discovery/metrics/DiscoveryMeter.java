package dev.pharos.discovery.metrics;

/** The counters and gauges that exist for each service. */
public enum DiscoveryMeter {
    /** Calls for which an instance was picked. */
    PICKS("picks", Type.COUNTER),
    /** Calls for which no instance was available. */
    NO_INSTANCE("picks.misses", Type.COUNTER),
    /** Picks that were reported as failed. */
    FAILURES("picks.failures", Type.COUNTER),
    /** Requests that were sent, failed, and were repeated at another instance. */
    RETRIES("retries", Type.COUNTER),
    /** Ejections of failing or slow instances (outlier detection). */
    EJECTIONS("ejections", Type.COUNTER),
    /** Lost instances that self-preservation kept. */
    PRESERVED("losses.preserved", Type.COUNTER),
    /** Registrations that aren't visible yet, or have no port. */
    PENDING("registrations.pending", Type.GAUGE),
    /** Registrations that are visible to consumers. */
    REGISTERED("registrations.registered", Type.GAUGE),
    /** Registrations whose lease couldn't be renewed in time. */
    UNCERTAIN("registrations.uncertain", Type.GAUGE),
    /** Registrations that were lost, or may have been lost, and are being restored. */
    LOST("registrations.lost", Type.GAUGE),
    /** Registrations that the registry rejects, or whose latest change it rejects. */
    REJECTED("registrations.rejected", Type.GAUGE),

    /** Registrations that were restored after a loss. */
    REREGISTRATIONS("registrations.returns", Type.COUNTER);

    /** The type of a meter. */
    public enum Type {
        /** Only increases. */
        COUNTER,
        /** Increases and decreases. */
        GAUGE
    }

    private final String metricName;
    private final Type type;

    DiscoveryMeter(String metricName, Type type) {
        this.metricName = "pharos.discovery." + metricName;
        this.type = type;
    }

    /** Returns the name of the metric. */
    public String metricName() {
        return metricName;
    }

    public Type type() {
        return type;
    }
}
