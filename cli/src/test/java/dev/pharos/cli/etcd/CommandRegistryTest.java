package dev.pharos.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.CommandFinder.Found;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class CommandRegistryTest {
    private static Found find(String... words) {
        return CommandRegistry.FINDER.find(List.of(words));
    }

    @Test
    void flags_may_stand_before_between_and_after_command_names() {
        assertThat(find("--endpoints", "a", "lease", "--debug", "grant", "60", "-w", "json"))
                .isEqualTo(new Found("lease grant", List.of("--endpoints", "a", "--debug", "60", "-w", "json")));
        assertThat(find("-wjson", "get", "a")).isEqualTo(new Found("get", List.of("-wjson", "a")));
        assertThat(find("endpoint", "--cluster", "health"))
                .isEqualTo(new Found("endpoint health", List.of("--cluster")));
        assertThat(find("--hex=true", "get", "get")).isEqualTo(new Found("get", List.of("--hex=true", "get")));
    }

    @Test
    void unambiguous_abbreviations_are_accepted() {
        assertThat(find("mem", "li").path()).isEqualTo("member list");
        assertThat(find("compact", "3").path()).isEqualTo("compaction");
        assertThatThrownBy(() -> find("l")).isInstanceOf(UsageException.class);
    }

    @Test
    void a_group_without_a_command_is_found() {
        assertThat(find("member")).isEqualTo(new Found("member", List.of()));
        assertThat(find("member", "nonsense")).isEqualTo(new Found("member", List.of("nonsense")));
        assertThat(find()).isEqualTo(new Found("", List.of()));
    }

    @Test
    void an_unknown_command_is_rejected_with_suggestions() {
        assertThatThrownBy(() -> find("gett"))
                .hasMessage("unknown command \"gett\" for \"etcdctl\"\n\nDid you mean this?\n\tget\n");
        assertThatThrownBy(() -> find("nonsense")).hasMessage("unknown command \"nonsense\" for \"etcdctl\"");
    }

    @Test
    void every_command_has_its_path_a_summary_and_unique_flags() {
        Set<String> globals = CommonFlags.FLAGS.stream().map(Flag::name).collect(Collectors.toSet());
        for (String path : CommandRegistry.PATHS) {
            CommandSyntax syntax = CommandRegistry.command(path).syntax();
            assertThat(syntax.path()).isEqualTo(path);
            assertThat(syntax.summary()).isNotEmpty();
            List<String> names = syntax.flags().stream().map(Flag::name).toList();
            assertThat(names).doesNotHaveDuplicates().doesNotContainAnyElementsOf(globals);
            int blank = path.indexOf(' ');
            assertThat(blank < 0
                            || CommandRegistry.groupSummary(path.substring(0, blank))
                                    .isPresent())
                    .as(path)
                    .isTrue();
        }
    }
}
