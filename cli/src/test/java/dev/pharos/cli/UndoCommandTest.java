package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class UndoCommandTest {
    @TempDir
    private static Path folder;

    private static OperatedCluster cluster;
    private static Kv kv;

    @BeforeAll
    static void start() throws Exception {
        cluster = new OperatedCluster(folder.resolve("cluster"), 1).withUsers();
        kv = cluster.connect("root", 1).kv();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Writes pairs such as {@code a=1}, and returns the last revision. */
    private static long put(String prefix, String pairs) {
        return Stream.of(pairs.split(" "))
                .mapToLong(pair -> kv.put(prefix + pair.split("=", -1)[0], pair.split("=", -1)[1])
                        .revision())
                .max()
                .orElseThrow();
    }

    private static String content(String prefix) {
        return kv.get(Get.prefix(prefix)).keyValues().stream()
                .map(pair -> pair.key().toUtf8().substring(prefix.length()) + "="
                        + pair.value().toUtf8())
                .collect(Collectors.joining(" "));
    }

    /** Runs the command that a message advises. */
    private static ProgramResult follow(String message) throws InterruptedException {
        Matcher advice =
                Pattern.compile("run: pharos (undo --prefix \\S+ --\\w+ \\S+)").matcher(message);
        assertThat(advice.find()).as(message).isTrue();
        return cluster.run(advice.group(1) + " --yes");
    }

    /** Returns a time after all changes of a prefix so far, and before all later ones. */
    private static String moment(String prefix) throws InterruptedException {
        Await.until(() -> cluster.run("undo --to 1ms --prefix " + prefix).out().contains("already have"));
        return Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
    }

    @Test
    void a_generous_moment_is_rejected_and_the_advice_reverts_only_the_mistake() throws Exception {
        long start = put("cfg/", "db=old retired=x keep=1");
        String moment = moment("cfg/");
        put("cfg/", "db=new");
        kv.delete("cfg/retired");
        put("cfg/", "added=1");
        long mistake = kv.delete(Delete.prefix("cfg/")).revision();

        ProgramResult rejection = cluster.run("undo --prefix cfg/ --yes --to " + moment);

        assertThat(rejection.status()).isEqualTo(1);
        assertThat(rejection.out()).containsPattern("stays deleted: created later +cfg/added");
        assertThat(cluster.run("undo --prefix cfg/ --yes").status()).isEqualTo(1);
        assertThat(cluster.succeed("undo --prefix cfg/")
                        .lines()
                        .skip(1)
                        .findFirst()
                        .orElseThrow())
                .matches(mistake + " +[-0-9]+ [:0-9]+ +3 +0 +0 +cfg/added and 2 more");
        assertThat(content("cfg/")).isEmpty();
        ProgramResult undo = follow(rejection.err());
        assertThat(undo.status()).isZero();
        assertThat(content("cfg/")).isEqualTo("added=1 db=new keep=1");

        ProgramResult reset = cluster.run("undo --prefix cfg/ --yes --to " + start);
        assertThat(content("cfg/")).isEqualTo("db=old keep=1 retired=x");
        assertThat(follow(reset.out()).status()).isZero();
        assertThat(content("cfg/")).isEqualTo("added=1 db=new keep=1");
        cluster.succeed("undo --prefix cfg/ --yes --overwrite --to " + moment);
        assertThat(content("cfg/")).isEqualTo("db=old keep=1 retired=x");
    }

    @Test
    void keys_that_cannot_be_restored_are_named_and_fail_the_command() throws Exception {
        cluster.addUser("owner", "del/");
        kv.put(Put.of("del/leased", "1")
                .withLease(cluster.connect("root", 1).leases().grant(Duration.ofHours(1))));
        put("del/", "a=1 b=1 c=1");
        String undo = "undo --prefix del/ --revision "
                + kv.delete(Delete.prefix("del/")).revision();
        put("del/", "b=2 c=2 new=2");
        kv.delete("del/c");

        assertThat(cluster.run(undo + " --dry-run").status()).isEqualTo(1);
        assertThat(cluster.run(undo).err())
                .contains("This changes 1 key as shown above. Continue?", "nothing was changed");
        assertThat(content("del/")).isEqualTo("b=2 new=2");
        for (int run = 0; run < 2; run++) {
            ProgramResult result = cluster.runAs("owner", undo + " --yes");
            assertThat(result.status()).isEqualTo(1);
            assertThat(result.out())
                    .containsPattern("changed again +del/b")
                    .containsPattern("changed again +del/c")
                    .containsPattern("has a lease +del/leased");
            assertThat(result.err()).contains("not all keys were restored");
            assertThat(content("del/")).isEqualTo("a=1 b=2 new=2");
        }
        cluster.run(undo + " --yes --overwrite");
        assertThat(content("del/")).isEqualTo("a=1 b=1 c=1 new=2");
        assertThat(cluster.runAs("owner", "undo --prefix other/").err()).contains("permission denied");
    }

    @Test
    void approximate_arguments_are_errors() throws Exception {
        long revision = put("typo/", "a=1");
        Map.of(
                        "/typo/",
                        "no changes under this prefix",
                        "/typo/ --to " + revision,
                        "no key has this prefix",
                        "typo/ --revision " + (revision - 1),
                        "changed no key with this prefix",
                        "typo/ --revision " + (revision + 1000),
                        "is in the future",
                        "typo/ --revision 9..7",
                        "must be a revision",
                        "typo/ --revision 10m",
                        "must be a revision",
                        "typo/ --revision 7 --to 6",
                        "only one of")
                .forEach((arguments, reason) -> assertThatCode(() -> {
                            ProgramResult result = cluster.run("undo --yes --prefix " + arguments);
                            assertThat(result.err()).contains(reason);
                            assertThat(result.status()).isNotZero();
                        })
                        .as(arguments)
                        .doesNotThrowAnyException());
    }

    @Test
    void a_moment_before_the_deleted_keys_existed_is_rejected() throws Exception {
        put("young/", "old=1");
        String moment = moment("young/");
        put("young/new/", "a=1");
        kv.delete("young/new/a");

        ProgramResult rejection = cluster.run("undo --yes --prefix young/ --to " + moment);

        assertThat(rejection.status()).isEqualTo(1);
        assertThat(follow(rejection.err()).status()).isZero();
        assertThat(content("young/")).isEqualTo("new/a=1 old=1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_repeated_command_with_an_age_does_not_revert_its_first_run(boolean wasDeleted) throws Exception {
        String prefix = "again-" + wasDeleted + "/";
        put(prefix, "a=good b=1");
        long mistake = wasDeleted ? kv.delete(prefix + "a").revision() : put(prefix, "a=bad");
        Instant afterMistake = Instant.parse(moment(prefix));
        cluster.succeed("undo --yes --prefix " + prefix + " --revision " + mistake);

        long age = Duration.between(afterMistake, Instant.now()).toMillis();
        cluster.run("undo --yes --prefix " + prefix + " --to " + age + "ms");

        assertThat(content(prefix)).isEqualTo("a=good b=1");
    }

    @Test
    void an_interrupted_undo_names_the_command_that_continues_it() throws Exception {
        IntStream.range(0, 7)
                .forEach(batch -> kv.commit(Txn.of(IntStream.range(0, 100)
                        .mapToObj(number -> Put.of("many/" + batch + number, "v"))
                        .toArray(Operation[]::new))));
        String all = content("many/");
        String undo = "undo --yes --prefix many/ --to " + moment("many/");
        cluster.succeed("quota set prefix many/ --keys 300");
        kv.delete(Delete.prefix("many/"));

        ProgramResult interrupted = cluster.run(undo);

        assertThat(interrupted.status()).isEqualTo(1);
        assertThat(interrupted.out()).contains("many/699", "Changed at least 256 of 700 keys");
        cluster.succeed("quota remove prefix many/");
        assertThat(follow(interrupted.err()).status()).isZero();
        assertThat(content("many/")).isEqualTo(all);
    }

    @Test
    void a_backup_has_the_values_when_the_history_is_compacted() throws Exception {
        String from = " --from " + folder.resolve("backup");
        cluster.succeed("backup --once --to " + folder.resolve("backup"));
        long before = put("old/", "a=1 b=1 sub/c=1");
        String moment = moment("old/");
        long mistake = kv.delete(Delete.prefix("old/sub/")).revision();
        String undo = "undo --yes --prefix old/ --revision " + mistake;
        put("old/", "b=2");
        cluster.succeed("backup --once --to " + folder.resolve("backup"));
        // A watch still gets the events of this revision, but without the previous values.
        kv.compact(mistake);

        assertThat(cluster.run("undo --yes --prefix old/ --to " + moment + from).err())
                .contains("it is not clear");
        assertThat(cluster.run(undo).err()).contains("has compacted", "--from");
        cluster.succeed(undo + from);
        assertThat(content("old/")).isEqualTo("a=1 b=2 sub/c=1");
        assertThat(cluster.succeed("undo --prefix old/")).contains("old/sub/c");
        cluster.succeed("undo --yes --prefix old/ --to " + before + from);
        assertThat(content("old/")).isEqualTo("a=1 b=1 sub/c=1");
    }

    @Test
    void a_reset_takes_the_backup_although_the_cluster_has_the_same_revision() throws Exception {
        long revision = put("source/", "a=1");
        put("source/", "a=2");

        ProgramResult result =
                cluster.run("undo --yes --prefix source/ --to " + revision + " --from " + folder.resolve("none"));

        assertThat(result.status()).isNotZero();
        assertThat(content("source/")).isEqualTo("a=2");
    }

    @Test
    @Tag("etcd")
    void a_revision_of_etcd_is_found_and_reverted(@TempDir Path data) throws Exception {
        EtcdProcess.requireInstalled();
        try (EtcdProcess etcd = EtcdProcess.start(data);
                Client client = Client.connect(etcd.endpoint())) {
            Stream.of("app/a", "app/b").forEach(key -> client.kv().put(key, "1"));
            client.kv().delete(Delete.prefix("app/"));
            client.kv().put("app/b", "2");
            client.kv().delete("app/b");
            String undo = "undo --prefix app/ --endpoints " + etcd.endpoint();

            assertThat(ServicesCommandsTest.pharos(Map.of(), undo.split(" ")).out())
                    .contains("--revision 4 --endpoints=" + etcd.endpoint());
            assertThat(ServicesCommandsTest.pharos(Map.of(), (undo + " --revision 4 --yes").split(" "))
                            .out())
                    .containsPattern("changed again +app/b");
            assertThat(client.kv().get(Get.prefix("app/")).keyValues())
                    .extracting(pair -> pair.key().toUtf8())
                    .containsExactly("app/a");
        }
    }

    @Test
    void a_reset_does_not_take_an_earlier_repair_for_the_mistake() throws Exception {
        put("repaired/", "a=1 b=1");
        long mistake = kv.delete(Delete.prefix("repaired/")).revision();
        cluster.succeed("undo --yes --prefix repaired/ --revision " + mistake);
        put("repaired/", "c=1");

        assertThat(cluster.run("undo --dry-run --prefix repaired/ --to " + mistake)
                        .err())
                .contains("discards every change")
                .doesNotContain("likely mistake");
    }
}
