package dev.pharos.spring.internal.actuator;

import dev.pharos.recipes.internal.telemetry.Telemetry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** Makes locks, sends and handlers Micrometer observations. Names are unbounded, so they appear only in traces. */
public record ObservingTracer(Supplier<ObservationRegistry> registry) implements Telemetry.Tracer {
    @Override
    public Telemetry.Span start(Telemetry.Activity activity, String name, Map<String, String> headers) {
        Observation observation = Observation.createNotStarted(
                        "pharos." + activity.name().toLowerCase(Locale.ROOT),
                        () -> contextOf(activity, headers),
                        registry.get())
                .highCardinalityKeyValue("name", name)
                .start();
        Runnable closeScope = activity == Telemetry.Activity.PROCESS ? observation.openScope()::close : () -> {};
        return failure -> {
            if (failure != null) {
                observation.error(failure);
            }
            closeScope.run();
            observation.stop();
        };
    }

    private static Observation.Context contextOf(Telemetry.Activity activity, Map<String, String> headers) {
        return switch (activity) {
            case LOCK -> new Observation.Context();
            case SEND -> {
                SenderContext<Map<String, String>> sender =
                        new SenderContext<>((carrier, key, value) -> headers.put(key, value));
                sender.setCarrier(headers);
                yield sender;
            }
            case PROCESS -> {
                ReceiverContext<Map<String, String>> receiver = new ReceiverContext<>(Map::get);
                receiver.setCarrier(headers);
                yield receiver;
            }
        };
    }
}
