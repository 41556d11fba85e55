package dev.pharos.spring.internal.discovery;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.core.log.LogMessage;
import org.springframework.http.HttpStatusCode;
import reactor.core.publisher.Mono;

/**
 * The load balancer of one service. Spring Cloud supplies and filters the instances, for example by hint or for a
 * retry. Among those, Pharos chooses by weight, status and zone, and skips instances whose calls keep failing.
 * Instances of other registries get their share of the calls in turns. Thread-safe.
 *
 * <p>The choice ignores the calls in progress, because Spring Cloud doesn't report the end of a cancelled call.
 */
// Spring Cloud declares the request with a raw type.
@SuppressWarnings("rawtypes")
final class WeightedLoadBalancer
        implements ReactorServiceInstanceLoadBalancer, LoadBalancerLifecycle<Object, Object, ServiceInstance> {
    private static final Log LOG = LogFactory.getLog(WeightedLoadBalancer.class);

    /** Other codes are more likely about the request than about the instance. */
    private static final Set<Integer> FAILURE_CODES = Set.of(502, 503, 504);

    private static final long EXPLANATION_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ServiceView view;
    private final ServiceLoadBalancer balancer;
    private final Supplier<ServiceInstanceListSupplier> instances;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicLong nextExplanationNanos = new AtomicLong(System.nanoTime());

    WeightedLoadBalancer(ServiceView view, Supplier<ServiceInstanceListSupplier> instances) {
        this.view = view;
        this.balancer = view.balancer(view.options());
        this.instances = instances;
    }

    @Override
    public Mono<Response<ServiceInstance>> choose(Request request) {
        ServiceInstanceListSupplier supplier = instances.get();
        return supplier.get(request).next().map(candidates -> {
            if (candidates.isEmpty()) {
                explain();
                return new EmptyResponse();
            }
            ServiceInstance chosen = chooseAmong(candidates);
            if (supplier instanceof SelectedInstanceCallback callback) {
                callback.selectedServiceInstance(chosen);
            }
            return new DefaultResponse(chosen);
        });
    }

    private ServiceInstance chooseAmong(List<ServiceInstance> candidates) {
        Map<String, ServiceInstance> byId = new HashMap<>();
        List<ServiceInstance> foreign = new ArrayList<>();
        for (ServiceInstance candidate : candidates) {
            if (candidate instanceof PharosServiceInstance own) {
                byId.put(own.getInstanceId(), own);
            } else {
                foreign.add(candidate);
            }
        }
        int position = foreign.isEmpty() ? 0 : Math.floorMod(turn.getAndIncrement(), candidates.size());
        if (position < foreign.size()) {
            return foreign.get(position);
        }
        return balancer.chooseAmong(instance -> byId.containsKey(instance.id()))
                .map(chosen -> byId.get(chosen.instance().id()))
                .orElseGet(() -> candidates.get(Math.floorMod(turn.getAndIncrement(), candidates.size())));
    }

    /** Spring Cloud's own message doesn't say why there is no instance. */
    private void explain() {
        long now = System.nanoTime();
        long due = nextExplanationNanos.get();
        if (now - due >= 0 && nextExplanationNanos.compareAndSet(due, now + EXPLANATION_INTERVAL_NANOS)) {
            detach(view.explain()
                    .thenAccept(cause ->
                            LOG.warn(LogMessage.format("Cannot call %s: %s", view.name(), cause.getMessage()))));
        }
    }

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {}

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
        Response<ServiceInstance> response = call.getLoadBalancerResponse();
        if (response == null || !(response.getServer() instanceof PharosServiceInstance instance)) {
            return;
        }
        balancer.startCall(instance.getInstanceId()).ifPresent(pick -> {
            if (isFailure(call)) {
                pick.failed();
            } else {
                pick.succeeded();
            }
        });
    }

    private static boolean isFailure(CompletionContext<Object, ServiceInstance, Object> call) {
        HttpStatusCode code = call.getClientResponse() instanceof ResponseData data ? data.getHttpStatus() : null;
        return call.status() == CompletionContext.Status.FAILED
                || (code != null && FAILURE_CODES.contains(code.value()));
    }
}
