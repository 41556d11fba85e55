package dev.pharos.client.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/**
 * Reports the client's metrics to a Micrometer {@link MeterRegistry}: the timer {@code pharos.client.calls} with the
 * tags {@code method} and {@code outcome}, and a counter or gauge for each {@link ClientMeter}. To count several
 * clients together, give them the same instance: a registry ignores a second registration of the same counter or gauge.
 */
public final class MicrometerClientMetrics implements ClientMetrics {
    private final MeterRegistry registry;
    private final RecipeSeries recipes = new RecipeSeries(this::newSeries);
    private final Map<ClientMeter, LongAdder> adders = new ConcurrentHashMap<>();

    public MicrometerClientMetrics(MeterRegistry registry) {
        this.registry = registry;
        for (ClientMeter meter : ClientMeter.values()) {
            register(meter, adder(meter));
        }
    }

    private LongAdder adder(ClientMeter meter) {
        return adders.computeIfAbsent(meter, key -> new LongAdder());
    }

    private void register(ClientMeter meter, LongAdder adder) {
        switch (meter.type()) {
            case COUNTER ->
                FunctionCounter.builder(meter.metricName(), adder, LongAdder::sum)
                        .register(registry);
            case GAUGE ->
                Gauge.builder(meter.metricName(), adder, LongAdder::sum).register(registry);
        }
    }

    @Override
    public void recordCall(String method, CallOutcome callOutcome, long nanos) {
        String outcome = callOutcome.label();
        registry.timer("pharos.client.calls", "method", method, "outcome", outcome)
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void add(ClientMeter meter, int amount) {
        adder(meter).add(amount);
    }

    @Override
    public void record(RecipeMeter meter, String name, long value) {
        recipes.record(meter, name, value);
    }

    private LongConsumer newSeries(RecipeMeter meter, String tag) {
        return switch (meter.type()) {
            case TIMER -> {
                Timer timer = registry.timer(meter.metricName(), "name", tag);
                yield nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
            }
            case COUNTER -> registry.counter(meter.metricName(), "name", tag)::increment;
            case UP_DOWN_COUNTER -> newGauge(meter, tag)::addAndGet;
            case GAUGE -> newGauge(meter, tag)::set;
        };
    }

    private AtomicLong newGauge(RecipeMeter meter, String tag) {
        AtomicLong value = new AtomicLong();
        Gauge.builder(meter.metricName(), value, AtomicLong::get)
                .tag("name", tag)
                .register(registry);
        return value;
    }
}
