package dev.pharos.samples;

import dev.pharos.app.Pharos;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.topic.StartPosition;
import dev.pharos.recipes.topic.Topic;
import java.util.concurrent.CountDownLatch;

/** Publishes messages, and receives them, including those from before the subscription. */
public final class TopicSample {
    private TopicSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.runApplication(endpoints, TopicSample::run);
    }

    static void run(Pharos pharos) throws InterruptedException {
        Topic news = pharos.topic("news");
        news.publish("the ship has left");
        CountDownLatch received = new CountDownLatch(2);
        try (Subscription subscription = news.subscribe(StartPosition.EARLIEST, message -> {
            System.out.println(message.value().toUtf8());
            received.countDown();
        })) {
            news.publish("the ship has arrived");
            received.await();
        }
    }
}
