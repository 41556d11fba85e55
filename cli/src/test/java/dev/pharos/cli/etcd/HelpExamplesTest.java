package dev.pharos.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.etcd.EtcdctlHelp.HelpExamples;
import dev.pharos.cli.frame.ArgumentParser;
import dev.pharos.cli.frame.CommandFinder.Found;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class HelpExamplesTest {
    /** The part of a line before comments and shell operators. */
    private static final Pattern COMMAND = Pattern.compile("^(?:source <\\()?etcdctl ([^#<>|)]*)");

    @Test
    void every_example_is_a_valid_command_line() {
        List<String> shown = new ArrayList<>();
        for (String path : CommandRegistry.PATHS) {
            for (String line : HelpExamples.of(path).lines().toList()) {
                Matcher command = COMMAND.matcher(line);
                if (command.find()) {
                    Found found = CommandRegistry.FINDER.find(ShellWords.split(command.group(1)));
                    assertThat(CommandRegistry.PATHS).as(line).contains(found.path());
                    List<Flag> flags = new ArrayList<>(CommonFlags.FLAGS);
                    flags.addAll(CommandRegistry.command(found.path()).syntax().flags());
                    assertThat(ArgumentParser.parse(flags, found.rest()))
                            .as(line)
                            .isNotNull();
                    shown.add(path);
                }
            }
        }
        assertThat(shown).contains("get", "put", "txn", "watch", "lock", "completion");
    }

    @Test
    void a_help_page_shows_examples_between_usage_and_flags() {
        assertThat(EtcdctlHelp.page("txn").orElseThrow())
                .containsSubsequence(
                        "Usage:", "\nExamples:\n  etcdctl txn <<END\n", "\n\n  put greeting", "\nFlags:\n");
        assertThat(EtcdctlHelp.page("role list").orElseThrow()).doesNotContain("Examples");
    }
}
