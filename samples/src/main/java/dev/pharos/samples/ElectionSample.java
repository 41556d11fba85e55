package dev.pharos.samples;

import dev.pharos.app.Pharos;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.Leadership;
import java.time.Duration;

/** Campaigns in an election, and writes only while this process is the leader. */
public final class ElectionSample {
    private ElectionSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.runApplication(endpoints, ElectionSample::run);
    }

    static void run(Pharos pharos) throws InterruptedException {
        Election election = pharos.election("planner");
        try (Leadership leadership =
                election.campaign("candidate 1", Duration.ofSeconds(30)).orElseThrow()) {
            Txn plan = Txn.when(leadership.guard()).then(Put.of(pharos.key("planner/plan"), "work until noon"));
            System.out.println("written by the leader: "
                    + pharos.client().kv().commit(plan).succeeded());
            leadership.resign();
            System.out.println("written after resigning: "
                    + pharos.client().kv().commit(plan).succeeded());
        }
    }
}
