package dev.pharos.client.metrics;

import com.codahale.metrics.DefaultSettableGauge;
import com.codahale.metrics.MetricRegistry;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Reports the client's metrics to a Dropwizard {@link MetricRegistry}: a timer for each method and outcome, such as
 * {@code pharos.client.calls.KV.Range.done}, and a counter for each {@link ClientMeter}. Clients that share a registry
 * are counted together.
 */
public final class DropwizardClientMetrics implements ClientMetrics {
    private final MetricRegistry registry;
    private final RecipeSeries recipes = new RecipeSeries(this::newSeries);

    public DropwizardClientMetrics(MetricRegistry registry) {
        this.registry = registry;
        // Registers all meters, so that reports also show those that are still zero.
        for (ClientMeter meter : ClientMeter.values()) {
            registry.counter(meter.metricName());
        }
    }

    @Override
    public void recordCall(String method, CallOutcome outcome, long nanos) {
        String name = "pharos.client.calls." + method.replace('/', '.') + "." + outcome.label();
        registry.timer(name).update(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void add(ClientMeter meter, int amount) {
        registry.counter(meter.metricName()).inc(amount);
    }

    @Override
    public void record(RecipeMeter meter, String name, long value) {
        recipes.record(meter, name, value);
    }

    private LongConsumer newSeries(RecipeMeter meter, String tag) {
        String name = meter.metricName() + "." + tag.replace('/', '.').replace('*', '_');
        return switch (meter.type()) {
            case TIMER -> nanos -> registry.timer(name).update(nanos, TimeUnit.NANOSECONDS);
            case COUNTER, UP_DOWN_COUNTER -> registry.counter(name)::inc;
            case GAUGE -> registry.gauge(name, () -> new DefaultSettableGauge<>(0L))::setValue;
        };
    }
}
