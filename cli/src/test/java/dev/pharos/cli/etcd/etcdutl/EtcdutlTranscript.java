package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.runtime.process.BuildInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A file with commands and their expected output: {@code $} marks a command, {@code !} a line on standard error and
 * {@code =} the exit code. A line that begins with {@code # differs} explains why the output of the original tool is
 * different for the next command.
 */
record EtcdutlTranscript(List<CommandOutput> steps) {
    private static final String DIFFERS = "# differs";
    private static final Pattern LOG_LINE =
            Pattern.compile("(?m)^\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\S*\\t(\\w+)\\t\\S+\\t");

    /** Log lines of bbolt, which only the original tool prints. */
    private static final Pattern ENGINE_LINE = Pattern.compile("(?m)^.*\\tOpening (bbolt )?db .*\\n");

    /** A command with its output. */
    record CommandOutput(List<String> notes, String command, String output) {
        boolean differs() {
            return notes.stream().anyMatch(note -> note.startsWith(DIFFERS));
        }

        List<String> words() {
            return List.of(command.split(" "));
        }

        private String text() {
            return notes.stream().map(note -> note + "\n").reduce("", String::concat) + "$ " + command + "\n" + output;
        }
    }

    static EtcdutlTranscript read(Path file) throws IOException {
        List<CommandOutput> steps = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        String command = "";
        StringBuilder output = new StringBuilder();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("# ")) {
                notes.add(line);
            } else if (line.startsWith("$ ")) {
                command = line.substring(2);
            } else if (!command.isEmpty()) {
                output.append(line).append('\n');
                if (line.startsWith("= ")) {
                    steps.add(new CommandOutput(List.copyOf(notes), command, output.toString()));
                    notes.clear();
                    output.setLength(0);
                    command = "";
                }
            }
        }
        return new EtcdutlTranscript(steps);
    }

    /** The output of a run without its variable parts. */
    static String normalize(EtcdutlRun run, Path folder) {
        StringBuilder text = new StringBuilder();
        run.out()
                .lines()
                .forEach(line -> text.append(line.isEmpty() ? "" : line).append('\n'));
        String err =
                LOG_LINE.matcher(ENGINE_LINE.matcher(run.err()).replaceAll("")).replaceAll("$1 ");
        err.lines()
                .forEach(line -> text.append(line.isEmpty() ? "!" : "! " + line).append('\n'));
        return text.append("= ")
                .append(run.status())
                .append('\n')
                .toString()
                .replace(folder + "/", "")
                .replace(BuildInfo.current().line(), "Pharos Version: {V}");
    }

    String text() {
        return String.join("\n", steps.stream().map(CommandOutput::text).toList());
    }
}
