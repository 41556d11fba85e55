package dev.pharos.recovery.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.jvm.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class WorkDirectoryTest {
    /** Another command, which removes the work directories that it finds unlocked. */
    public static final class OtherCommand {
        private OtherCommand() {}

        public static void main(String[] arguments) throws IOException {
            WorkDirectory.create(System.getenv()).close();
        }
    }

    @Test
    void a_second_directory_of_a_process_does_not_unlock_its_first(@TempDir Path parent) throws Exception {
        Map<String, String> environment = Map.of("TMPDIR", parent.toString());
        try (WorkDirectory first = WorkDirectory.create(environment)) {
            Path file = Files.createFile(first.newPath());
            WorkDirectory.create(environment).close();

            ProcessBuilder other = new ProcessBuilder(TestJvm.command(OtherCommand.class.getName()));
            other.environment().putAll(environment);
            assertThat(other.start().waitFor()).isZero();

            assertThat(file).exists();
        }
    }
}
