package dev.pharos.cli.golden;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.etcd.Etcdctl;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.runtime.text.ByteText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** An implementation of etcdctl. Arguments and output are in the form of {@link ByteText}. */
public interface EtcdctlProgram {
    long TIMEOUT_SECONDS = 30;

    ProgramResult run(List<String> words, String input) throws IOException, InterruptedException;

    /** This implementation, in this JVM. */
    static EtcdctlProgram inProcess() {
        return (words, input) -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            ByteArrayInputStream in = new ByteArrayInputStream(ByteText.bytes(input));
            int status = new Etcdctl(new ProcessContext(in, out, err, Map.of(), Set.of())).run(words);
            return new ProgramResult(status, ByteText.of(out.toByteArray()), ByteText.of(err.toByteArray()));
        };
    }

    /** An executable file. */
    static EtcdctlProgram at(Path program, Path folder) {
        return (words, input) -> {
            Path place = Files.createTempDirectory(folder, "run");
            Path in = Files.write(place.resolve("in"), ByteText.bytes(input));
            List<String> command = new ArrayList<>(List.of(program.toString()));
            words.forEach(word -> command.add(ByteText.toUnicode(word)));
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectInput(in.toFile())
                    .redirectOutput(place.resolve("out").toFile())
                    .redirectError(place.resolve("err").toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
            Process process = builder.start();
            try {
                assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                        .as("%s ends", words)
                        .isTrue();
                return new ProgramResult(process.exitValue(), text(place.resolve("out")), text(place.resolve("err")));
            } finally {
                process.destroyForcibly();
            }
        };
    }

    private static String text(Path file) throws IOException {
        return ByteText.of(Files.readAllBytes(file));
    }
}
