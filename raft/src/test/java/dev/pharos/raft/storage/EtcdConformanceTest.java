package dev.pharos.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.storage.WriteAheadLog.WalDirectory;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.port.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads the log of an etcd that was killed, and lets etcd start from a log that this module has written. */
@Timeout(120)
@Tag("long")
@Tag("etcd")
class EtcdConformanceTest {
    private static final int KEYS = 130;

    @TempDir
    Path folder;

    private int peerPort;
    private EtcdGateway.Header header = new EtcdGateway.Header(0, 0, 0);

    @BeforeEach
    void etcdIsInstalled() {
        EtcdProcess.requireInstalled();
        peerPort = FreePort.next();
    }

    @Test
    void log_of_a_killed_etcd_is_read() throws Exception {
        Path member = runAndKillEtcd();
        try (MemberStorage storage = storage(member)) {
            RecoveredLog recovered = storage.recover();
            assertThat(recovered.identity()).isEqualTo(new LogIdentity(header.memberId(), header.clusterId()));
            assertThat(recovered.hardState().term()).isEqualTo(header.term());
            assertThat(recovered.hardState().vote()).isEqualTo(header.memberId());
            assertThat(recovered.snapshot().at().index()).isGreaterThan(50);
            assertThat(recovered.snapshot().membership().voters()).isEqualTo(MemberSet.of(header.memberId()));
            assertThat(recovered.hardState().commit()).isGreaterThan(KEYS);
            assertFollowEachOther(recovered);
            assertThat(payloads(recovered.entries())).anyMatch(text -> text.contains("key" + (KEYS - 1)));
        }
    }

    @Test
    void etcd_starts_from_a_log_that_we_wrote_and_we_read_what_it_appends() throws Exception {
        Path original = runAndKillEtcd();
        Path rewritten = folder.resolve("rewritten/member");
        copy(original.resolve("snap"), rewritten.resolve("snap"));
        int segments = rewrite(original, rewritten.resolve("wal"));
        assertThat(segments).isGreaterThan(1);

        try (EtcdGateway etcd = EtcdGateway.start(folder.resolve("rewritten"), peerPort)) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(etcd.get("key" + i)).isEqualTo("value" + i);
            }
            assertThat(etcd.put("more", "later").memberId()).isEqualTo(header.memberId());
        }
        try (MemberStorage storage = storage(rewritten)) {
            RecoveredLog recovered = storage.recover();
            assertFollowEachOther(recovered);
            assertThat(recovered.hardState().term()).isGreaterThan(header.term());
            assertThat(payloads(recovered.entries())).anyMatch(text -> text.contains("more"));
        }
    }

    private Path runAndKillEtcd() throws IOException, InterruptedException {
        Path data = folder.resolve("original");
        try (EtcdGateway etcd = EtcdGateway.start(data, peerPort)) {
            for (int i = 0; i < KEYS; i++) {
                header = etcd.put("key" + i, "value" + i);
            }
            etcd.kill();
        }
        return data.resolve("member");
    }

    /** Copies the marker, entries and hard state of a log into a new one with many small segments. */
    private int rewrite(Path original, Path target) throws IOException {
        Path source = folder.resolve("source");
        copy(original.resolve("wal"), source.resolve("wal"));
        copy(original.resolve("snap"), source.resolve("snap"));
        try (MemberStorage storage = storage(source)) {
            RecoveredLog recovered = storage.recover();
            FileSystemDisk disk = FileSystemDisk.at(target);
            WalDirectory small = new WalDirectory(disk, disk.lock(), WalOptions.ofSegmentBytes(2048), Runnable::run);
            try (WriteAheadLog log = WriteAheadLog.create(small, recovered.identity())) {
                HardState last = recovered.hardState();
                long start = recovered.snapshot().at().index();
                HardState first = new HardState(last.term(), last.vote(), start);
                log.persist(List.of(
                        WalWrite.restart(SnapshotMarker.of(recovered.snapshot()), Optional.of(first), List.of())));
                for (Entry entry : recovered.entries()) {
                    log.persist(List.of(WalWrite.of(List.of(entry))));
                }
                log.persist(List.of(WalWrite.of(last)));
                return log.segments();
            }
        }
    }

    private static void assertFollowEachOther(RecoveredLog recovered) {
        long index = recovered.snapshot().at().index();
        for (Entry entry : recovered.entries()) {
            assertThat(entry.index()).isEqualTo(++index);
        }
    }

    private static List<String> payloads(List<Entry> entries) {
        return entries.stream()
                .map(entry -> new String(entry.data().array(), StandardCharsets.ISO_8859_1))
                .toList();
    }

    private static MemberStorage storage(Path member) {
        return MemberStorage.inDirectory(member, WalOptions.defaults(), task -> {});
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            files.filter(Files::isRegularFile).forEach(file -> {
                try {
                    Files.copy(file, to.resolve(file.getFileName()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
