package dev.pharos.samples;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.Leadership;
import dev.pharos.recipes.session.Session;
import java.time.Duration;

/** Campaigns in an election, and writes only while this process is the leader. */
public final class ElectionSample {
    private ElectionSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.run(endpoints, ElectionSample::run);
    }

    static void run(String... endpoints) throws InterruptedException {
        try (Client client = Client.connect(endpoints);
                Session session = Session.openRecovering(client, Duration.ofSeconds(10))) {
            Election election = Election.of(session, "planner/leader");
            try (Leadership leadership =
                    election.campaign("candidate 1", Duration.ofSeconds(30)).orElseThrow()) {
                Txn plan = Txn.when(leadership.guard()).then(Put.of("planner/plan", "work until noon"));
                System.out.println(
                        "written by the leader: " + client.kv().commit(plan).succeeded());
                leadership.resign();
                System.out.println(
                        "written after resigning: " + client.kv().commit(plan).succeeded());
            }
        }
    }
}
