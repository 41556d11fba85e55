package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.cli.backup.Moment;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.testkit.await.Await;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void a_deletion_is_undone_without_later_writes_and_leases() throws Exception {
        cluster.addUser("owner", "del/");
        kv.put(Put.of("del/sub/leased", "1")
                .withLease(cluster.connect("root", 1).leases().grant(Duration.ofHours(1))));
        String undo = "undo --prefix del/ --to " + put("del/", "other=1 sub/a=1 sub/b=1");
        kv.delete(Delete.prefix("del/sub/"));
        put("del/", "sub/b=2 new=2 other=2");

        assertThat(cluster.succeed(undo + " --dry-run")).contains("restore", "del/sub/a", "leave: has a lease");
        assertThat(cluster.run(undo).err()).contains("Write these 1 keys?", "nothing was changed");
        assertThat(content("del/")).isEqualTo("new=2 other=2 sub/b=2");
        for (int run = 0; run < 2; run++) {
            assertThat(cluster.runAs("owner", undo + " --yes").status()).isZero();
            assertThat(content("del/")).isEqualTo("new=2 other=2 sub/a=1 sub/b=2");
        }
        cluster.succeed(undo + " --yes --overwrite");
        assertThat(content("del/")).isEqualTo("other=1 sub/a=1 sub/b=1");
        assertThat(cluster.runAs("owner", "undo --prefix other/ --to 1").err()).contains("permission denied");
    }

    @Test
    void the_mistake_ends_with_the_earliest_deletion_and_a_wrong_prefix_is_an_error() throws Exception {
        long before = put("two/", "a=1 color=1 z=1");
        kv.delete("two/z");
        put("two/", "color=2");
        kv.delete("two/a");
        assertThat(cluster.succeed("undo --yes --prefix two/ --to " + before))
                .contains("ends with revision " + (before + 1));
        assertThat(content("two/")).isEqualTo("a=1 color=2 z=1");
        assertThat(cluster.run("undo --prefix /two/ --to " + before).err()).contains("no key has this prefix");
    }

    @Test
    void without_a_deletion_the_first_change_of_each_key_is_the_mistake() throws Exception {
        long before = put("put/", "a=1 b=1");
        put("put/", "a=bad b=bad b=mended c=new");
        assertThat(cluster.json("undo --yes --prefix put/ --to " + before)
                        .get("written")
                        .getAsInt())
                .isEqualTo(1);
        assertThat(content("put/")).isEqualTo("a=1 b=mended c=new");
    }

    @Test
    void a_named_end_deletes_what_the_mistake_created_and_keeps_later_deletions() throws Exception {
        long before = put("end/", "a=1 b=1 c=1");
        long end = put("end/", "a=bad a=worse junk=bad");
        put("end/", "b=2");
        kv.delete("end/c");
        cluster.succeed("undo --yes --prefix end/ --to " + before + " --until " + end);
        assertThat(content("end/")).isEqualTo("a=1 b=2");
    }

    @Test
    void an_interrupted_undo_goes_on_with_the_same_revision() throws Exception {
        IntStream.range(0, 7)
                .forEach(batch -> kv.commit(Txn.of(IntStream.range(0, 100)
                        .mapToObj(number -> Put.of("many/" + batch + number, "v"))
                        .toArray(Operation[]::new))));
        String all = content("many/");
        Await.until(() -> cluster.run("undo --prefix many/ --to 1ms").out().contains("are as they were"));
        String undo = "undo --yes --prefix many/ --to " + Instant.now().truncatedTo(ChronoUnit.MILLIS);
        cluster.succeed("quota set prefix many/ --keys 300");
        kv.delete(Delete.prefix("many/"));
        assertThat(cluster.run(undo).err()).contains("stopped after 256 of 700 keys", "run the command again");
        cluster.succeed("quota remove prefix many/");
        assertThat(cluster.run(undo).err()).contains("continuing an interrupted undo to revision");
        assertThat(content("many/")).isEqualTo(all);
        assertThat(cluster.run(undo).err()).isEmpty();
    }

    @Test
    void a_backup_has_the_values_when_the_history_is_compacted() throws Exception {
        String from = " --from " + folder.resolve("backup");
        cluster.succeed("backup --once --to " + folder.resolve("backup"));
        String undo = "undo --yes --prefix old/ --to " + put("old/", "a=1 b=1 sub/c=1");
        kv.delete(Delete.prefix("old/sub/"));
        put("old/", "b=2");
        cluster.succeed("backup --once --to " + folder.resolve("backup"));
        kv.compact(put("other/", "x=1 x=2"));
        assertThat(cluster.run(undo).err()).contains("is compacted", "--from");
        cluster.succeed(undo + from);
        assertThat(content("old/")).isEqualTo("a=1 b=2 sub/c=1");
    }

    @Test
    void moments_are_revisions_ages_and_times_of_this_zone() {
        Clock clock = Clock.fixed(Instant.parse("2026-12-25T12:00:00Z"), ZoneId.of("Europe/Berlin"));
        assertThat(Moment.parse("to", "17", clock)).isEqualTo(new Moment.Revision(17));
        for (String text :
                List.of("1h", "60m", "12:00", "2026-12-25 12:00", "2026-12-25T11:00:00Z", "2026-12-25T16:30+05:30")) {
            assertThat(Moment.parse("to", text, clock)).as(text).hasToString("2026-12-25T11:00:00Z");
        }
        assertThatThrownBy(() -> Moment.parse("to", "13:01", clock)).hasMessageContaining("in the future");
        for (String text : List.of("0", "yesterday", "25:00", "99999999999999999999")) {
            assertThatThrownBy(() -> Moment.parse("to", text, clock)).hasMessageContaining("takes a revision");
        }
    }
}
