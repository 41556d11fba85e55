package dev.pharos.spring.internal.discovery;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.common.cache.CacheBuilder;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.BalancedCall;
import dev.pharos.discovery.loadbalancer.BalancedCall.Result;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.formats.registry.Presence;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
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
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.core.log.LogMessage;
import org.springframework.http.HttpStatusCode;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.publisher.Mono;

/**
 * The load balancer of one service. Spring Cloud supplies and filters the instances, for example by hint or for a
 * retry. Among those, Pharos chooses by weight, status and zone, and avoids instances that fail or are slow.
 * Instances of other registries get their share of the calls in turns. Thread-safe.
 *
 * <p>{@link Failover} reports the outcomes of its calls. The outcomes of other calls, such as those with Spring Cloud's
 * own retries, are taken from the lifecycle callbacks.
 */
// Spring Cloud declares the request with a raw type.
@SuppressWarnings("rawtypes")
final class WeightedLoadBalancer
        implements ReactorServiceInstanceLoadBalancer, LoadBalancerLifecycle<Object, Object, ServiceInstance> {
    private static final Log LOG = LogFactory.getLog(WeightedLoadBalancer.class);

    private static final boolean HAS_WEB_MVC = ClassUtils.isPresent(
            "org.springframework.web.servlet.function.ServerResponse", WeightedLoadBalancer.class.getClassLoader());

    private static final long EXPLANATION_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ServiceView view;
    private final ServiceLoadBalancer balancer;
    private final Supplier<ServiceInstanceListSupplier> instances;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicLong nextExplanationNanos = new AtomicLong(System.nanoTime());
    /** The calls by request. Spring Cloud does not report a cancellation, so a call also ends with its request. */
    private final ConcurrentMap<Request<?>, BalancedCall> observedCalls = CacheBuilder.newBuilder()
            .weakKeys()
            .<Request<?>, BalancedCall>removalListener(
                    removal -> Objects.requireNonNull(removal.getValue()).cancel())
            .build()
            .asMap();

    WeightedLoadBalancer(ServiceView view, Supplier<ServiceInstanceListSupplier> instances) {
        this.view = view;
        this.balancer = view.balancer(view.options());
        this.instances = instances;
    }

    @Override
    public Mono<Response<ServiceInstance>> choose(Request request) {
        Optional<BalancedCall> blockingCall = Failover.takeCallOfThread();
        return Mono.deferContextual(context -> choose(request, blockingCall.or(() -> Failover.takeCall(context))));
    }

    private Mono<Response<ServiceInstance>> choose(Request request, Optional<BalancedCall> call) {
        ServiceInstanceListSupplier supplier = instances.get();
        return supplier.get(request).next().map(candidates -> {
            if (candidates.isEmpty()) {
                explain();
                return new EmptyResponse();
            }
            ServiceInstance chosen = chooseAmong(candidates, call);
            if (supplier instanceof SelectedInstanceCallback callback) {
                callback.selectedServiceInstance(chosen);
            }
            return new DefaultResponse(chosen);
        });
    }

    private ServiceInstance chooseAmong(List<ServiceInstance> candidates, Optional<BalancedCall> call) {
        Set<String> ids = new HashSet<>();
        List<ServiceInstance> foreign = new ArrayList<>();
        for (ServiceInstance candidate : candidates) {
            if (candidate instanceof PharosServiceInstance own) {
                ids.add(own.getInstanceId());
            } else {
                foreign.add(candidate);
            }
        }
        int position = foreign.isEmpty() ? 0 : Math.floorMod(turn.getAndIncrement(), candidates.size());
        if (position < foreign.size()) {
            return foreign.get(position);
        }

        return call.orElseGet(() -> BalancedCall.of("", false))
                .choose(
                        balancer,
                        LoadBalancingStrategy.minLoaded(),
                        instance -> ids.contains(instance.id()) || isLastResortFor(ids, instance))
                .<ServiceInstance>map(attempt -> call.isPresent()
                        ? new PharosServiceInstance(attempt.start(), true)
                        : new PharosServiceInstance(attempt.instance()))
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
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
        ServiceInstance server = response.getServer();
        if (server == null || (server instanceof PharosServiceInstance own && own.isTracked())) {
            return;
        }
        RequestData data =
                request.getContext() instanceof RequestDataContext context ? context.getClientRequest() : null;
        BalancedCall call = data == null
                ? BalancedCall.of("", false)
                : BalancedCall.http(data.getHttpMethod().name(), data.getUrl(), false);
        // The gateway wraps the instance, and only its address remains.
        call.choose(
                        balancer,
                        LoadBalancingStrategy.weightedRandom(),
                        instance -> instance.host().equals(server.getHost())
                                && instance.ports().containsValue(server.getPort()))
                .ifPresent(attempt -> {
                    attempt.start();
                    observedCalls.put(request, call);
                });
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> completion) {
        Request<Object> request = completion.getLoadBalancerRequest();
        BalancedCall call = request == null ? null : observedCalls.get(request);
        if (call != null) {
            call.finish(resultOf(completion));
            observedCalls.remove(request, call);
        }
    }

    private static Result resultOf(CompletionContext<Object, ServiceInstance, Object> completion) {
        if (completion.getThrowable() != null) {
            return Failover.resultOf(completion.getThrowable());
        }
        Object response = completion.getClientResponse();
        if (HAS_WEB_MVC && response instanceof ServerResponse proxied) {
            return Result.ofHttpStatus(proxied.statusCode().value());
        }
        HttpStatusCode status = response instanceof ResponseData data ? data.getHttpStatus() : null;
        return status == null ? Result.SUCCESS : Result.ofHttpStatus(status.value());
    }

    /** Spring Cloud's filters do not see an avoided suspect. They would accept it if they have accepted its like. */
    private boolean isLastResortFor(Set<String> accepted, dev.pharos.formats.registry.ServiceInstance suspect) {
        return Presence.of(suspect) == Presence.AVOIDED
                && accepted.stream()
                        .flatMap(id -> view.snapshot().find(id).stream())
                        .anyMatch(other ->
                                Presence.AVOIDED.applyTo(other).attributes().equals(suspect.attributes()));
    }
}
