package dev.pharos.haproxy.files;

import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Validates files with an external command before they replace the current ones. The candidates are written next to the
 * current files under temporary names. If one file refers to another by its full path, the reference is changed to the
 * candidate.
 *
 * @param command such as {@code haproxy -c -f {file}}; an empty one accepts everything
 */
public record ConfigValidator(String command) {
    /** The placeholder for the first file in the command. */
    public static final String FILE = "{file}";

    /**
     * Runs the command and waits for its result.
     *
     * @throws IOException if the files can't be written
     */
    public CommandResult validate(List<TextFile> files) throws IOException, InterruptedException {
        if (command.isBlank() || files.isEmpty()) {
            return new CommandResult(true, "");
        }
        Map<Path, Path> candidates = new LinkedHashMap<>();
        files.forEach(file -> candidates.put(file.path(), candidate(file.path())));
        try {
            for (TextFile file : files) {
                AtomicFileWriter.prepare(file.path());
                Files.writeString(candidate(file.path()), exchange(file.text(), candidates, false));
            }
            String first = candidate(files.get(0).path()).toString();
            String line = command.replace(FILE, "'" + first.replace("'", "'\\''") + "'");
            CommandResult result = ShellCommand.of(line).run();
            return new CommandResult(result.isAccepted(), exchange(reasons(result.output()), candidates, true));
        } finally {
            for (Path candidate : candidates.values()) {
                Files.deleteIfExists(candidate);
            }
        }
    }

    /** Drops HAProxy's notices about its version and path. */
    private static String reasons(String output) {
        return output.lines().filter(line -> !line.startsWith("[NOTICE]")).collect(Collectors.joining("\n"));
    }

    private static Path candidate(Path file) {
        return file.resolveSibling("." + file.getFileName() + ".candidate");
    }

    private static String exchange(String text, Map<Path, Path> names, boolean back) {
        String result = text;
        for (Map.Entry<Path, Path> name : names.entrySet()) {
            String file = name.getKey().toString();
            String candidate = name.getValue().toString();
            result = back ? result.replace(candidate, file) : result.replace(file, candidate);
        }
        return result;
    }
}
