package dev.pharos.discovery.loadbalancer;

import dev.pharos.discovery.loadbalancer.EndpointHistory.Sample;
import dev.pharos.discovery.loadbalancer.OutlierDetector.Outcome;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An instance that was picked for one call. Report the outcome as soon as the instance has responded, because later
 * picks depend on the outcome and on the time until the report. Only the first report counts. Closing this object
 * without a report counts as a success. This class is thread-safe.
 */
public final class PickedInstance implements AutoCloseable {
    private final ServiceLoadBalancer balancer;
    private final ServiceInstance instance;
    private final EndpointHistory history;
    private final Sample sample;
    private final AtomicBoolean isReported = new AtomicBoolean();

    PickedInstance(ServiceLoadBalancer balancer, ServiceInstance instance, EndpointHistory history, Sample sample) {
        this.balancer = balancer;
        this.instance = instance;
        this.history = history;
        this.sample = sample;
    }

    public ServiceInstance instance() {
        return instance;
    }

    EndpointHistory history() {
        return history;
    }

    Sample sample() {
        return sample;
    }

    /** Reports a successful call. */
    public void succeeded() {
        report(Outcome.SUCCEEDED);
    }

    /**
     * Reports that the instance did not respond, or responded with a server error. Do not report errors that the caller
     * caused, such as an invalid request.
     */
    public void failed() {
        report(Outcome.FAILED);
    }

    /** Reports that no connection to the instance could be established, which ejects the instance immediately. */
    public void unreachable() {
        report(Outcome.UNREACHABLE);
    }

    /** Reports that the call was cancelled or never made. It counts only if it was unusually slow until then. */
    public void cancelled() {
        report(Outcome.CANCELLED);
    }

    private void report(Outcome outcome) {
        if (isReported.compareAndSet(false, true)) {
            balancer.endCall(this, outcome);
        }
    }

    /** Reports a success, unless an outcome was reported before. */
    @Override
    public void close() {
        succeeded();
    }

    @Override
    public String toString() {
        return "PickedInstance " + instance.service() + "/" + instance.id() + " at " + instance.address();
    }
}
