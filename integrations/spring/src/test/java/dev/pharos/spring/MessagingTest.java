package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pharos.client.kv.Get;
import dev.pharos.recipes.queue.ClaimedItem;
import dev.pharos.spring.messaging.PharosListener;
import dev.pharos.spring.messaging.PharosMessaging;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

@Timeout(120)
class MessagingTest extends ApplicationFixture {
    record Mail(String sentTo) {}

    static class Worker {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        private final ObservationRegistry observations = ObservationRegistry.create();

        @Bean
        JsonMapper mapper() {
            return JsonMapper.builder()
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .build();
        }

        /** Propagates the name of the sender's observation, as a tracer does with the trace's ID. */
        @Bean
        ObservationRegistry observations() {
            observations.observationConfig().observationHandler(new ObservationHandler<SenderContext<Object>>() {
                @Override
                public boolean supportsContext(Observation.Context context) {
                    return context instanceof SenderContext;
                }

                @Override
                public void onStart(SenderContext<Object> context) {
                    context.getSetter()
                            .set(
                                    context.getCarrier(),
                                    "trace",
                                    context.getParentObservation()
                                            .getContextView()
                                            .getName());
                }
            });
            return observations;
        }

        private Object headers() {
            return ((ReceiverContext<?>) observations.getCurrentObservation().getContext()).getCarrier();
        }

        @PharosListener(queue = "mail")
        void send(Mail mail, ClaimedItem item) {
            received.add(mail.sentTo() + " " + item.value().toUtf8() + " " + headers());
        }

        @PharosListener(topic = "news")
        void read(String text) {
            received.add(text + " " + headers());
        }
    }

    private static boolean isKeptAlive() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("pharos-listeners") && !thread.isDaemon());
    }

    @Test
    void listeners_receive_objects_within_the_trace_of_the_sender_while_the_application_runs() throws Exception {
        ConfigurableApplicationContext application = start(Worker.class);
        Worker worker = application.getBean(Worker.class);
        PharosMessaging messaging = application.getBean(PharosMessaging.class);
        Observation.createNotStarted("request", worker.observations).observe(() -> {
            messaging.queue("mail", Mail.class).add(new Mail("anna"));
            messaging.topic("news", String.class).publish("hello");
        });
        assertThat(List.of(worker.received.take(), worker.received.take()))
                .containsExactlyInAnyOrder("anna {\"sent_to\":\"anna\"} {trace=request}", "hello {trace=request}");
        assertThat(isKeptAlive()).isTrue();
        application.close();
        await().until(() -> !isKeptAlive());
        assertThat(client.kv().get(Get.prefix("apps/orders/queues/mail/i/")).count())
                .isZero();
    }
}
