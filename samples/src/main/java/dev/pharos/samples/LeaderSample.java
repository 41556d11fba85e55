package dev.pharos.samples;

import dev.pharos.app.Pharos;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.LeaderLatch;
import dev.pharos.recipes.election.LeaderSelector;
import java.util.concurrent.CountDownLatch;

/** Elects one of several processes as the leader, either for one task or until it leaves the election. */
public final class LeaderSample {
    private LeaderSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.runApplication(endpoints, LeaderSample::run);
    }

    static void run(Pharos pharos) throws InterruptedException {
        Election election = pharos.election("cleaner");
        CountDownLatch done = new CountDownLatch(1);
        try (LeaderSelector selector = LeaderSelector.of(election, "candidate 1", leadership -> {
            Txn cleaning = Txn.when(leadership.guard()).then(Put.of(pharos.key("cleaner/last"), "today"));
            System.out.println(
                    "cleaned: " + pharos.client().kv().commit(cleaning).succeeded());
            done.countDown();
        })) {
            selector.start();
            done.await();
        }

        try (LeaderLatch latch = LeaderLatch.of(election, "candidate 2")) {
            latch.start();
            latch.await();
            System.out.println("leader until closed: " + latch.hasLeadership());
        }
    }
}
