package dev.pharos.server.process.telemetry;

import dev.pharos.server.observation.log.LogThrottle;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.Counter;
import dev.pharos.wire.internal.Tenant;
import java.util.function.Consumer;

/** Counts what tenants have no memory for, and logs it now and then. Thread-safe. */
public final class OverdraftReporter implements Consumer<Tenant> {
    private final ServerLog log;
    private final Counter refusals;
    private final LogThrottle throttle = new LogThrottle();

    public OverdraftReporter(ServerLog log, Counter refusals) {
        this.log = log;
        this.refusals = refusals;
    }

    @Override
    public void accept(Tenant tenant) {
        refusals.increment();
        long count = throttle.eventsToLog();
        if (count > 0) {
            log.warn("a tenant has used up its share of the memory for calls, watches and responses;"
                            + " it must end some, or PHAROS_HEAP must grow")
                    .with("tenant", tenant.toString())
                    .with("refusals", count)
                    .write();
        }
    }
}
