package dev.pharos.discovery.loadbalancer;

import dev.pharos.formats.registry.ServiceInstance;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An instance that was picked for one call. Report the outcome of the call, because later picks depend on it. Only the
 * first report counts. Closing this object without a report counts as a success. This class is thread-safe.
 */
public final class PickedInstance implements AutoCloseable {
    private final ServiceLoadBalancer balancer;
    private final WeightedInstance instance;
    private final AtomicBoolean isReported = new AtomicBoolean();

    PickedInstance(ServiceLoadBalancer balancer, WeightedInstance instance) {
        this.balancer = balancer;
        this.instance = instance;
        instance.stats().callStarted();
    }

    public ServiceInstance instance() {
        return instance.instance();
    }

    /** Reports a successful call. */
    public void succeeded() {
        if (isReported.compareAndSet(false, true)) {
            instance.stats().callSucceeded();
        }
    }

    /**
     * Reports that the instance did not respond, or responded with a server error. Do not report errors that the caller
     * caused, such as an invalid request.
     */
    public void failed() {
        if (isReported.compareAndSet(false, true)) {
            balancer.failed(instance);
        }
    }

    /** Reports that the call was cancelled or never made. This counts as neither a success nor a failure. */
    public void cancelled() {
        if (isReported.compareAndSet(false, true)) {
            instance.stats().callCancelled();
        }
    }

    /** Reports a success, unless an outcome was reported before. */
    @Override
    public void close() {
        succeeded();
    }

    @Override
    public String toString() {
        return "PickedInstance " + instance().service() + "/" + instance().id() + " at "
                + instance().address();
    }
}
