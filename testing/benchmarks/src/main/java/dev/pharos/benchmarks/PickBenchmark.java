package dev.pharos.benchmarks;

import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.PickedInstance;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * JMH benchmark of client-side load balancing: choosing an instance for a call, and reporting that the call succeeded.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 4, time = 1)
@Fork(1)
public class PickBenchmark {
    @Param({"10", "1000"})
    int instances;

    private ServiceSnapshot snapshot = ServiceSnapshot.EMPTY;
    private final ServiceLoadBalancer balancer =
            new ServiceLoadBalancer(() -> snapshot, LoadBalancerOptions.defaults());
    private final LoadBalancingStrategy roundRobin = LoadBalancingStrategy.roundRobin();

    @Setup
    public void fill() {
        for (int i = 0; i < instances; i++) {
            snapshot = snapshot.with(new ServiceInstance(
                    "orders",
                    "i" + i,
                    "10.0.0.1",
                    Map.of("http", 80),
                    InstanceAttributes.EMPTY,
                    ServiceInstance.DEFAULT_WEIGHT,
                    InstanceStatus.UP,
                    Instant.EPOCH));
        }
    }

    @Benchmark
    public ServiceInstance minLoaded() {
        try (PickedInstance pick = balancer.pick().orElseThrow()) {
            return pick.instance();
        }
    }

    @Benchmark
    public ServiceInstance roundRobin() {
        try (PickedInstance pick = balancer.pick(roundRobin).orElseThrow()) {
            return pick.instance();
        }
    }
}
