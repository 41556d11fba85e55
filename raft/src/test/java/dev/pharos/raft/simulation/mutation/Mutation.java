package dev.pharos.raft.simulation.mutation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A deliberate bug: parts of the main sources and their replacements. It is stored in a text file, so that the sources
 * contain no trace of it.
 *
 * @param knownSeed a seed that has found the bug before, and is tried first
 */
record Mutation(String name, String what, long knownSeed, List<Edit> edits) {
    /** One replacement. {@code original} must occur exactly once in the file. */
    record Edit(String file, String original, String replacement) {}

    static final Path SOURCES = Path.of("src/main/java/dev/pharos/raft");

    private static final Path FOLDER = Path.of("src/test/resources/mutations");
    private static final String FILE = "=== ";
    private static final Pattern NEXT_FILE = Pattern.compile("\n" + FILE);
    private static final String INSTEAD = "--- instead";
    private static final String SEED = "\nseed ";

    static List<Mutation> all() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            List<Mutation> all = new ArrayList<>();
            for (Path file : files.sorted().toList()) {
                all.add(parse(file));
            }
            return all;
        }
    }

    private static Mutation parse(Path file) throws IOException {
        String text = Files.readString(file);
        int firstEdit = text.indexOf(FILE);
        List<Edit> edits = new ArrayList<>();
        for (String block : NEXT_FILE
                .splitAsStream(text.substring(firstEdit + FILE.length()))
                .toList()) {
            int endOfName = block.indexOf('\n');
            int instead = block.indexOf(INSTEAD);
            edits.add(new Edit(
                    block.substring(0, endOfName).strip(),
                    block.substring(endOfName, instead).strip(),
                    block.substring(instead + INSTEAD.length()).strip()));
        }
        String name = file.getFileName().toString().replace(".txt", "");
        String[] head = text.substring(0, firstEdit).strip().split(SEED, -1);
        return new Mutation(name, head[0], head.length > 1 ? Long.parseLong(head[1]) : 1, edits);
    }

    /** Returns the text of each edited file, by its name. Throws if an edit doesn't fit the sources. */
    Map<String, String> applyTo(Path sources) throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Edit edit : edits) {
            String text = texts.containsKey(edit.file())
                    ? texts.get(edit.file())
                    : Files.readString(sources.resolve(edit.file()));
            int at = text.indexOf(edit.original());
            if (at < 0 || text.indexOf(edit.original(), at + 1) >= 0) {
                throw new IllegalStateException(
                        name + ": this must stand in " + edit.file() + " exactly once:\n" + edit.original());
            }
            texts.put(edit.file(), text.replace(edit.original(), edit.replacement()));
        }
        return texts;
    }

    @Override
    public String toString() {
        return name;
    }
}
