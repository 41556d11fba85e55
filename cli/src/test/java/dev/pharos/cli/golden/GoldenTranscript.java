package dev.pharos.cli.golden;

import dev.pharos.cli.frame.ShellWords;
import dev.pharos.runtime.text.ByteText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Commands with their output, as a text file:
 *
 * <pre>
 *   # a comment
 *   $ put a 1          the arguments of a command
 *   &lt; a line           of its standard input
 *   &gt; a line           of its standard output; ends with \ if the line has no line feed
 *   ! a line           of its standard error, without log lines and hints
 *   = 128              its exit code, unless that is 0
 *   @ an action        run by the test
 * </pre>
 *
 * Values that depend on the server are replaced by names in braces: EP for the endpoint, MEMBER and
 * MEMBER# for the member id in hexadecimal and decimal, CLUSTER likewise, LEASE for the
 * last granted lease, and ADDED1 for the first added member. Members are sorted by their text, because
 * servers list them in order of their ids.
 */
final class GoldenTranscript {
    private static final Pattern GRANTED = Pattern.compile("lease ([0-9a-f]{16}) granted");
    private static final Pattern ADDED = Pattern.compile("Member +([0-9a-f]+) added");

    /** Lists of members, which are ordered by random ids. */
    private static final Pattern INITIAL_CLUSTER = Pattern.compile("(?<=ETCD_INITIAL_CLUSTER=\")[^\"]*");

    private static final Pattern MEMBER_OBJECTS = Pattern.compile("(?<=\"members\":\\[).*(?=]})");
    private static final Pattern MEMBER_LINES = Pattern.compile("(?m)(^> [^,\n]+, (un)?started, .*\n){2,}");

    /**
     * Lines of standard error to ignore: log lines, hints, and errors of {@code stty}, which the original tool calls.
     */
    private static final Pattern IGNORED_ERRORS = Pattern.compile("\\{|Hint: |stty: ");

    /** Variable parts of the output, and their replacements. */
    private static final Map<Pattern, String> VARIABLE_PARTS = new LinkedHashMap<>();

    static {
        VARIABLE_PARTS.put(Pattern.compile("took = [0-9.]+\\S*s\\b"), "took = {D}");
        VARIABLE_PARTS.put(Pattern.compile("took [0-9.]+\\S*s\\b"), "took {D}");
        VARIABLE_PARTS.put(Pattern.compile("\"took\":\"[^\"]*\""), "\"took\":\"{D}\"");
        VARIABLE_PARTS.put(Pattern.compile("\"Took\" : \\S+"), "\"Took\" : {D}");
        VARIABLE_PARTS.put(Pattern.compile("\"raft_term\":[0-9]+"), "\"raft_term\":{N}");
        VARIABLE_PARTS.put(Pattern.compile("\"RaftTerm\" : [0-9]+"), "\"RaftTerm\" : {N}");
        VARIABLE_PARTS.put(Pattern.compile("\"raftIndex\":[0-9]+"), "\"raftIndex\":{N}");
        VARIABLE_PARTS.put(Pattern.compile("\"raftTerm\":[0-9]+"), "\"raftTerm\":{N}");
        VARIABLE_PARTS.put(Pattern.compile("\"raftAppliedIndex\":[0-9]+"), "\"raftAppliedIndex\":{N}");
        VARIABLE_PARTS.put(Pattern.compile("\"Raft(Applied)?Index\" : [0-9]+"), "\"Raft$1Index\" : {N}");
        VARIABLE_PARTS.put(Pattern.compile("\"(dbSize|dbSizeInUse)\":[0-9]+"), "\"$1\":{N}");
        VARIABLE_PARTS.put(Pattern.compile("\"(DBSize|DBSizeInUse)\" : [0-9]+"), "\"$1\" : {N}");
        VARIABLE_PARTS.put(Pattern.compile("\"(version|storageVersion)\":\"[0-9.]+\""), "\"$1\":\"{V}\"");
        VARIABLE_PARTS.put(Pattern.compile("\"(Version|StorageVersion)\" : \"[0-9.]+\""), "\"$1\" : \"{V}\"");
        VARIABLE_PARTS.put(Pattern.compile("[0-9.]+ (kB|MB|B), [0-9.]+ (kB|MB|B), [0-9]+%"), "{N}, {N}, {N}%");
        VARIABLE_PARTS.put(
                Pattern.compile("(true|false), (true|false), [0-9]+, [0-9]+, [0-9]+, "), "$1, $2, {N}, {N}, {N}, ");
        VARIABLE_PARTS.put(Pattern.compile(", 3\\.[0-9]+\\.[0-9]+, (3\\.[0-9]+\\.[0-9]+)?, "), ", {V}, {V}, ");
        VARIABLE_PARTS.put(Pattern.compile("(Member|cluster) +\\{"), "$1 {");
        VARIABLE_PARTS.put(Pattern.compile("remaining\\([0-9]+s\\)"), "remaining({N}s)");
        VARIABLE_PARTS.put(Pattern.compile("\"ttl\":[0-9]+,\"granted"), "\"ttl\":{N},\"granted");
        VARIABLE_PARTS.put(Pattern.compile("(\"ID\" : \\{LEASE#?}\n> \"TTL\" : )[0-9]+(\n> \"Granted)"), "$1{N}$2");
    }

    private final EtcdctlProgram program;
    private final Map<String, String> names;
    private final Map<String, Action> actions;
    private int added;

    /** Something that a test does between two commands. */
    interface Action {
        void run() throws InterruptedException;
    }

    /**
     * Creates a transcript for one replay.
     *
     * @param names the values of the names in braces
     * @param actions the actions of lines with {@code @}
     */
    GoldenTranscript(EtcdctlProgram program, Map<String, String> names, Map<String, Action> actions) {
        this.program = program;
        this.names = new LinkedHashMap<>(names);
        this.actions = Map.copyOf(actions);
    }

    /** Runs the commands of a transcript, and returns the transcript with their current output. */
    String replay(String text) throws IOException, InterruptedException {
        StringBuilder replayed = new StringBuilder();
        List<String> lines = text.lines().toList();
        int at = 0;
        while (at < lines.size()) {
            String line = lines.get(at);
            at++;
            if (line.isBlank() || line.startsWith("#")) {
                replayed.append(line).append('\n');
            } else if (line.startsWith("@ ")) {
                replayed.append(line).append('\n');
                Objects.requireNonNull(actions.get(line.substring(2)), line).run();
            } else if (line.startsWith("$ ")) {
                replayed.append(line).append('\n');
                StringBuilder input = new StringBuilder();
                while (at < lines.size() && lines.get(at).startsWith("<")) {
                    replayed.append(lines.get(at)).append('\n');
                    input.append(lines.get(at)
                                    .substring(Math.min(2, lines.get(at).length())))
                            .append('\n');
                    at++;
                }
                replayed.append(run(line.substring(2), input.toString()));
            }
        }
        return replayed.toString();
    }

    private String run(String command, String input) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("--endpoints=" + names.get("EP")));
        words.addAll(ShellWords.split(withValues(ByteText.ofUnicode(command))));
        ProgramResult result = program.run(words, withValues(ByteText.ofUnicode(input)));
        Matcher granted = GRANTED.matcher(result.out());
        if (granted.find()) {
            String lease = granted.group(1);
            names.put("LEASE", lease);
            names.put("LEASE#", Long.toString(Long.parseLong(lease, 16)));
        }
        Matcher newcomer = ADDED.matcher(result.out());
        if (newcomer.find()) {
            added++;
            names.put("ADDED" + added, newcomer.group(1));
            names.put("ADDED" + added + "#", Long.toUnsignedString(Long.parseUnsignedLong(newcomer.group(1), 16)));
        }
        String run = markLines('>', result.out()) + markLines('!', result.err());
        return normalized(ByteText.toUnicode(run)) + (result.status() == 0 ? "" : "= " + result.status() + "\n");
    }

    private static String markLines(char mark, String text) {
        StringBuilder markLines = new StringBuilder();
        for (String line : text.split("(?<=\n)", -1)) {
            boolean isLogged = mark == '!' && IGNORED_ERRORS.matcher(line).lookingAt();
            if (!line.isEmpty() && !isLogged) {
                markLines.append(mark).append(line.equals("\n") ? "" : " ").append(line);
                markLines.append(line.endsWith("\n") ? "" : "\\\n");
            }
        }
        return markLines.toString();
    }

    private String withValues(String text) {
        String filled = text;
        for (Map.Entry<String, String> name : names.entrySet()) {
            filled = filled.replace("{" + name.getKey() + "}", name.getValue());
        }
        return filled;
    }

    private String normalized(String text) {
        String normalized = text;
        for (Map.Entry<String, String> name : names.entrySet()) {
            normalized = normalized.replace(name.getValue(), "{" + name.getKey() + "}");
        }
        for (Map.Entry<Pattern, String> pattern : VARIABLE_PARTS.entrySet()) {
            normalized = pattern.getKey().matcher(normalized).replaceAll(pattern.getValue());
        }
        return sortMembers(normalized);
    }

    private static String sortMembers(String text) {
        String sortMembers =
                MEMBER_LINES.matcher(text).replaceAll(lines -> literal(sorted(lines.group(), "(?<=\n)", "")));
        sortMembers = INITIAL_CLUSTER.matcher(sortMembers).replaceAll(list -> literal(sorted(list.group(), ",", ",")));
        return MEMBER_OBJECTS
                .matcher(sortMembers)
                .replaceAll(list -> literal(sorted(list.group(), ",(?=\\{\"ID\")", ",")));
    }

    private static String literal(String replacement) {
        return Matcher.quoteReplacement(replacement);
    }

    private static String sorted(String text, String boundary, String between) {
        return Stream.of(text.split(boundary)).sorted().collect(Collectors.joining(between));
    }

    static String read(Path file) throws IOException {
        return Files.readString(file);
    }
}
