package dev.pharos.samples;

import dev.pharos.app.Pharos;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.queue.ClaimedItem;
import dev.pharos.recipes.queue.QueueItem;
import dev.pharos.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.Optional;

/** Processes a work queue so that each order is booked exactly once, even if a worker dies. */
public final class QueueSample {
    private QueueSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.runApplication(endpoints, QueueSample::run);
    }

    static void run(Pharos pharos) throws InterruptedException {
        try (WorkQueue orders = pharos.queue("orders")) {
            orders.add("tea");
            orders.add(QueueItem.of("coffee").withPriority(1));

            Optional<ClaimedItem> next = orders.poll(Duration.ofSeconds(1));
            while (next.isPresent()) {
                try (ClaimedItem item = next.get()) {
                    String order = item.value().toUtf8();
                    item.ack(Txn.of(Put.of(pharos.key("booked/" + order), "attempt " + item.attempts())));
                    System.out.println("booked " + order);
                }
                next = orders.poll(Duration.ofSeconds(1));
            }
        }
    }
}
