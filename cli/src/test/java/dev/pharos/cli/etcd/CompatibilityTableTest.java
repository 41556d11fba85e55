package dev.pharos.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.etcd.etcdutl.EtcdutlCommand;
import dev.pharos.cli.etcd.etcdutl.EtcdutlCommands;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that {@code docs/reference/compatibility.md} lists exactly the commands and flags of etcdctl and etcdutl. */
final class CompatibilityTableTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "compatibility.md");
    private static final Pattern LITERAL = Pattern.compile("`([^`]+)`");
    private static final Set<String> STATES = Set.of("complete", "partial", "accepted", "differs", "no");

    /** Help topics, which are not in the command registry. */
    private static final List<String> HELP_TOPICS = List.of("help", "options");

    /** The rows of the first table below a heading whose first column has this name, without the head. */
    private static List<List<String>> table(String heading, String firstColumn) throws IOException {
        List<String> lines = Files.readAllLines(PAGE);
        int from = lines.indexOf("## " + heading);
        assertThat(from).as(heading).isNotNegative();
        while (!lines.get(from).startsWith("| " + firstColumn + " |")) {
            from++;
        }
        List<List<String>> rows = new ArrayList<>();
        for (int at = from + 2; lines.get(at).startsWith("|"); at++) {
            String line = lines.get(at).strip();
            rows.add(Arrays.stream(line.substring(1, line.length() - 1).split("(?<!\\\\)\\|", -1))
                    .map(String::strip)
                    .toList());
        }
        return rows;
    }

    /** The literals in a cell, up to the first semicolon. */
    private static Set<String> literals(String cell) {
        return LITERAL.matcher(cell.contains(";") ? cell.substring(0, cell.indexOf(';')) : cell)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, Set<String>> flags(List<List<String>> rows, Function<String, String> command) {
        Map<String, Set<String>> flags = new TreeMap<>();
        for (List<String> row : rows) {
            flags.computeIfAbsent(command.apply(row.get(0)), any -> new TreeSet<>())
                    .addAll(literals(row.get(1)));
        }
        return flags;
    }

    @Test
    void every_cell_is_filled_and_every_state_is_valid() throws IOException {
        for (List<List<String>> rows : List.of(
                table("etcdctl", "command"), table("etcdctl", "flags of all commands"), table("etcdutl", "command"))) {
            assertThat(rows).isNotEmpty();
            for (List<String> row : rows) {
                assertThat(row)
                        .as("%s", row)
                        .allSatisfy(cell -> assertThat(cell).isNotEmpty());
                assertThat(row.get(row.size() - 2)).as("%s", row).isIn(STATES);
            }
        }
    }

    @Test
    void every_command_of_etcdctl_is_listed_with_its_flags() throws IOException {
        Map<String, Set<String>> expected = new TreeMap<>();
        HELP_TOPICS.forEach(page -> expected.put(page, Set.of()));
        for (String path : CommandRegistry.PATHS) {
            expected.put(
                    path,
                    CommandRegistry.command(path).syntax().flags().stream()
                            .map(Flag::name)
                            .collect(Collectors.toSet()));
        }
        List<List<String>> rows = table("etcdctl", "command");
        assertThat(rows).extracting(row -> row.get(0)).doesNotHaveDuplicates();
        assertThat(flags(rows, command -> command)).isEqualTo(expected);
    }

    @Test
    void every_common_flag_of_etcdctl_is_listed() throws IOException {
        Set<String> named = new HashSet<>();
        for (List<String> row : table("etcdctl", "flags of all commands")) {
            named.addAll(literals(row.get(0)));
        }
        assertThat(named)
                .containsExactlyInAnyOrderElementsOf(
                        CommonFlags.FLAGS.stream().map(Flag::name).toList());
    }

    @Test
    void every_command_of_etcdutl_is_listed_with_its_flags() throws IOException {
        Map<String, Set<String>> expected = new TreeMap<>();
        Set<String> globalFlags = EtcdutlCommands.GLOBAL_FLAGS.stream()
                .flatMap(flag -> Stream.of("--" + flag.name(), "-" + flag.shorthand()))
                .collect(Collectors.toCollection(TreeSet::new));
        globalFlags.addAll(List.of("-h", "--help"));
        expected.put("all", globalFlags);
        for (EtcdutlCommand command : EtcdutlCommands.ALL) {
            expected.put(
                    command.syntax().path(),
                    command.syntax().flags().stream()
                            .map(flag -> "--" + flag.name())
                            .collect(Collectors.toSet()));
        }
        List<List<String>> rows = table("etcdutl", "command").stream()
                .filter(row -> !row.get(2).equals("no"))
                .toList();
        assertThat(flags(rows, CompatibilityTableTest::withoutOperands)).isEqualTo(expected);
    }

    private static String withoutOperands(String cell) {
        String command = LITERAL.matcher(cell)
                .results()
                .findFirst()
                .map(found -> found.group(1))
                .orElse(cell);
        return command.replaceAll(" [A-Z]+$", "");
    }
}
