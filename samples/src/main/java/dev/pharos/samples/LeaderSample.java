package dev.pharos.samples;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.LeaderLatch;
import dev.pharos.recipes.election.LeaderSelector;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Elects one of several processes as the leader, either for one task or until it leaves the election. */
public final class LeaderSample {
    private LeaderSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.run(endpoints, LeaderSample::run);
    }

    static void run(String... endpoints) throws InterruptedException {
        try (Client client = Client.connect(endpoints);
                Session session = Session.openRecovering(client, Duration.ofSeconds(10))) {
            Election election = Election.of(session, "cleaner/leader");
            CountDownLatch done = new CountDownLatch(1);
            try (LeaderSelector selector = LeaderSelector.of(election, "candidate 1", leadership -> {
                Txn cleaning = Txn.when(leadership.guard()).then(Put.of("cleaner/last", "today"));
                System.out.println("cleaned: " + client.kv().commit(cleaning).succeeded());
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
}
