package dev.pharos.cli.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the shell commands of one section of the operators' guides, as one text for each indented block.
 */
final class Runbook {
    private static final Path FOLDER = Path.of("..", "docs", "operate");
    private static final String INDENT = "    ";

    private Runbook() {}

    static List<String> blocks(String heading) throws IOException {
        List<String> blocks = new ArrayList<>();
        StringBuilder block = new StringBuilder();
        boolean isInside = false;
        List<String> lines = new ArrayList<>();
        for (String page : List.of("operations.md", "migrate-etcd.md", "backup.md", "recovery.md")) {
            lines.addAll(Files.readAllLines(FOLDER.resolve(page)));
        }
        for (String line : lines) {
            if (line.startsWith("#")) {
                isInside = line.replaceFirst("^#+ ", "").equals(heading);
            } else if (isInside && line.startsWith(INDENT)) {
                block.append(line.substring(INDENT.length())).append('\n');
                continue;
            }
            if (block.length() > 0) {
                blocks.add(block.toString());
                block.setLength(0);
            }
        }
        if (blocks.isEmpty()) {
            throw new IOException("no lines for the shell below '" + heading + "' in " + FOLDER);
        }
        return blocks;
    }

    /** Returns the blocks of a section that use the cluster script. */
    static List<String> cluster(String heading) throws IOException {
        return blocks(heading).stream()
                .filter(block -> block.contains("bin/pharos cluster "))
                .toList();
    }
}
