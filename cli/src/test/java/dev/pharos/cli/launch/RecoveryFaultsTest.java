package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client writes at random, while members, the backup and a real S3 server are killed. Then restores to random
 * revisions must equal the cluster at those, and each round ends with a disaster that a {@link RecoveryJudge} watches.
 */
@Tag("long")
@Tag("campaign")
class RecoveryFaultsTest {
    private static final int ROUNDS = Campaigns.length(1, 6);
    private static final long SEED = Campaigns.seed(1);
    private static final String BACKUP = "s3://backups/of/pharos";
    private static final int LOCK_TTL_SECONDS = Campaigns.length(8, 15);
    private static final String LEASE_WAIT = " --lease-wait " + LOCK_TTL_SECONDS + "s";

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);
    private ClusterShell shell;
    private String key;

    private String run(String commands) throws IOException, InterruptedException {
        Ended ended = shell.shell(commands);
        assertThat(ended.exitCode())
                .as("seed %d: %s%n%s", SEED, commands, ended)
                .isZero();
        return ended.out();
    }

    private ProcessHandle startBackup() throws IOException, InterruptedException {
        return shell.background("backup", "bin/pharos backup --snapshot-interval 20s --to " + BACKUP + key);
    }

    @Test
    @Timeout(900)
    void every_revision_is_restored_and_tokens_and_watches_survive() throws Exception {
        Prerequisites.program("weed");
        key = " --encryption-key-file " + Files.writeString(folder.resolve("key"), "0123456789".repeat(4));
        try (SeaweedFs s3 = new SeaweedFs(folder.resolve("s3"));
                ClusterShell opened = ClusterShell.in(folder)) {
            shell = opened;
            s3.variables().forEach(shell::set);
            run("bin/pharos cluster start");
            try (RecoveryJudge judge = new RecoveryJudge(shell::connect, Duration.ofSeconds(LOCK_TTL_SECONDS))) {
                for (int round = 0; round < ROUNDS; round++) {
                    run(". pharos-cluster/env; bin/pharos backup --once --to " + BACKUP + key);
                    Kv kv = judge.client().kv();
                    long first = kv.put("first", "").revision();
                    ProcessHandle backup = injectFaults(s3, kv);
                    long last = kv.put("last", "").revision();
                    backup.destroyForcibly();
                    backup.onExit().join();
                    run(". pharos-cluster/env; bin/pharos backup --once --to " + BACKUP + key);
                    for (int trial = 0; trial < Campaigns.length(2, 4); trial++) {
                        compare(trial == 0 ? last : random.nextLong(first, last), kv);
                    }
                    judge.beforeDisaster();
                    run(
                            round % 2 == 0
                                    ? "bin/pharos cluster kill m1 m2 m3; bin/pharos cluster restore " + BACKUP + key
                                            + LEASE_WAIT + " --counters keep --users keep --to "
                                            + random.nextLong(first, last)
                                    : "bin/pharos cluster kill m1 m3; bin/pharos cluster recover --yes m2"
                                            + LEASE_WAIT);
                    judge.check();
                }
            }
        }
    }

    /** Returns the backup that runs at the end. */
    private ProcessHandle injectFaults(SeaweedFs s3, Kv kv) throws Exception {
        ProcessHandle backup = startBackup();
        List<String> faults = new ArrayList<>(
                Campaigns.isRunning()
                        ? List.of("m1", "m2", "m3", "backup", "backup", "s3")
                        : List.of(leader(), "backup", "s3"));
        Collections.shuffle(faults, random);
        for (String fault : faults) {
            write(kv);
            assertThat(backup.isAlive())
                    .as(Files.readString(folder.resolve("backup/log")))
                    .isTrue();
            switch (fault) {
                case "backup" -> {
                    backup.destroyForcibly();
                    backup.onExit().join();
                    write(kv);
                    backup = startBackup();
                }
                case "s3" -> {
                    s3.close();
                    write(kv);
                    s3.start();
                }
                default -> {
                    run("bin/pharos cluster kill " + fault);
                    write(kv);
                    run("bin/pharos cluster start");
                }
            }
        }
        return backup;
    }

    private String leader() throws IOException, InterruptedException {
        return shell.awaitLeader().stream()
                .filter(row -> row.role().equals("leader"))
                .findAny()
                .orElseThrow()
                .name();
    }

    /** Writes for some seconds, so that the backup stores something meanwhile. */
    private void write(Kv kv) {
        long end =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(1000, Campaigns.length(2500, 7000)));
        while (System.nanoTime() - end < 0) {
            String name = "config/" + random.nextInt(300);
            try {
                kv.commit(
                        random.nextInt(10) == 0
                                ? Txn.of(Delete.prefix(name))
                                : Txn.of(
                                        Put.of(name, "v".repeat(random.nextInt(3000))),
                                        Put.of("other/" + random.nextInt(50), name)));
            } catch (CallFailedException unknown) {
                // The cluster's own history says what has happened.
            }
        }
    }

    private void compare(long revision, Kv kv) throws Exception {
        Path dir = folder.resolve("restored");
        run("bin/pharos restore --lease-wait 0s --counters revert --users revert --data-dir " + dir + " --to "
                + revision + " --from " + BACKUP + key);
        try (LocalCluster restored = LocalCluster.start(dir);
                Client reader = Client.connect(restored.endpoint())) {
            for (String prefix : List.of("config/", "other/")) {
                assertThat(reader.kv().get(Get.prefix(prefix)).keyValues())
                        .as("seed %d, revision %d", SEED, revision)
                        .isEqualTo(
                                kv.get(Get.prefix(prefix).atRevision(revision)).keyValues());
            }
        }
        DurableDirectories.remove(dir);
    }
}
