package dev.pharos.haproxy.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigValidatorTest {
    @TempDir
    private Path folder;

    private CommandResult validateWith(String command) throws IOException, InterruptedException {
        return new ConfigValidator(command)
                .validate(List.of(
                        new TextFile(folder.resolve("config"), "map " + folder.resolve("map")),
                        new TextFile(folder.resolve("map"), "the new one")));
    }

    @Test
    void the_program_sees_all_new_files_before_they_are_in_place() throws Exception {
        CommandResult commandResult = validateWith("cat $(cut -d' ' -f2 {file}); cat {file}");
        assertThat(commandResult).isEqualTo(new CommandResult(true, "the new onemap " + folder.resolve("map")));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void a_rejection_includes_the_output_of_the_validator() throws Exception {
        assertThat(validateWith("echo bad >&2; exit 1")).isEqualTo(new CommandResult(false, "bad"));
        assertThat(validateWith("")).isEqualTo(new CommandResult(true, ""));
        assertThat(validateWith("no-such-program {file}").output())
                .endsWith("not found; install it, or give its full path");
    }

    @Test
    void a_validator_timeout_is_a_rejection() throws Exception {
        CommandResult commandResult = new ShellCommand("sleep 100 & sleep 100", Duration.ofMillis(100)).run();
        assertThat(commandResult.isAccepted()).isFalse();
        assertThat(commandResult.output()).startsWith("the command timed out");
    }
}
