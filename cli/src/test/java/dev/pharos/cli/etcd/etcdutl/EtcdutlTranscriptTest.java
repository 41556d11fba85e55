package dev.pharos.cli.etcd.etcdutl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.etcd.etcdutl.EtcdutlTranscript.CommandOutput;
import dev.pharos.recovery.datadir.ToolLog;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the output of {@code etcdutl} with transcripts, and the transcripts with the original tool.
 * That tool is the one next to the program of {@code -Dpharos.etcd}. {@code -Dpharos.rewrite} records the transcripts
 * again.
 */
class EtcdutlTranscriptTest {
    private static final Path TRANSCRIPTS = Path.of("src/test/resources/etcdutl");
    /** Lines that release 3.6 doesn't have: one in the list of commands, and a warning. */
    private static final String ONLY_HERE = "(?m)^((! )?  backup  |! warn revisions go back).*\\n";

    private static final boolean REWRITE = Boolean.getBoolean("pharos.rewrite");

    @TempDir
    private Path folder;

    @BeforeEach
    void write_sample_snapshots() throws IOException {
        SampleSnapshots.writeInto(folder);
        Files.createDirectory(folder.resolve("empty-dir"));
        Files.createDirectories(folder.resolve("used-dir/something"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "hashkv", "restore", "folders", "usage"})
    void the_output_matches_the_transcript(String name) throws IOException {
        Path file = TRANSCRIPTS.resolve(name + ".txt");
        EtcdutlTranscript expected = EtcdutlTranscript.read(file);
        List<CommandOutput> actual = new ArrayList<>();
        for (CommandOutput step : expected.steps()) {
            EtcdutlRun run =
                    EtcdutlRun.of(step.words().stream().map(this::absolutePath).toArray(String[]::new));
            actual.add(new CommandOutput(step.notes(), step.command(), utf8(EtcdutlTranscript.normalize(run, folder))));
        }
        String text = new EtcdutlTranscript(actual).text();
        if (REWRITE) {
            Files.writeString(file, text);
        }
        assertThat(text).isEqualTo(Files.readString(file));
    }

    private static String utf8(String raw) {
        return new String(raw.getBytes(ISO_8859_1), java.nio.charset.StandardCharsets.UTF_8);
    }

    /** Converts file names into absolute paths, because the working directory of this process can't be changed. */
    private String absolutePath(String word) {
        int equals = word.startsWith("--") ? word.indexOf('=') : -1;
        String name = word.substring(equals + 1);
        boolean isFile = name.matches("\\w[\\w-]*(\\.db|-dir)(/[\\w/-]*)?");
        return isFile ? word.substring(0, equals + 1) + folder.resolve(name) : word;
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "hashkv", "restore", "folders", "usage"})
    @Tag("long")
    @Tag("etcd")
    void the_output_of_the_original_tool_matches_the_transcript(String name) throws Exception {
        Prerequisites.appliesOnlyIf(
                EtcdProcess.version().startsWith("3.6."), "The transcripts are those of etcdutl 3.6.");
        for (CommandOutput step :
                EtcdutlTranscript.read(TRANSCRIPTS.resolve(name + ".txt")).steps()) {
            if (!step.differs()) {
                assertThat(utf8(EtcdutlTranscript.normalize(runOriginal(step.words()), folder)))
                        .as(step.command())
                        .isEqualTo(step.output().replaceAll(ONLY_HERE, ""));
            }
        }
    }

    private EtcdutlRun runOriginal(List<String> words) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(EtcdProcess.restoreProgram().toString()));
        command.addAll(words);
        Path out = folder.resolve("real.out");
        Path err = folder.resolve("real.err");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return new EtcdutlRun(
                Files.readString(out, ISO_8859_1), Files.readString(err, ISO_8859_1), process.exitValue());
    }

    @Test
    void json_comes_without_progress_however_long_it_takes() {
        StringBuilder terminal = new StringBuilder();
        AtomicLong nanos = new AtomicLong();
        PrintStream ignored = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        ProgressLine progress = ProgressLine.on(terminal::append, () -> nanos.addAndGet(2_000_000_000L));
        ToolContext context = new ToolContext(ignored, ignored, new ToolLog(ignored, Clock.systemUTC()), progress);
        String file = folder.resolve("sample.db").toString();

        EtcdutlMain.run(context, "snapshot", "status", file, "-w", "json");
        assertThat(terminal).isEmpty();
        EtcdutlMain.run(context, "snapshot", "status", file);
        assertThat(terminal).contains("reading");
    }
}
