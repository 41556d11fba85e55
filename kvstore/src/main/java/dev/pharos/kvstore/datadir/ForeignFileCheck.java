package dev.pharos.kvstore.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds files of other programs in a directory where no member was ever started. Only reads. */
record ForeignFileCheck(DataDir dir) {
    private static final int MAX_NAMES = 5;

    /**
     * Files of the file system and of scripts that start a server: logs, process ids, options. Generated certificates
     * ({@code fixtures}) are written before the member, and former members are kept as {@code member.SUFFIX}.
     */
    private static final Pattern HARMLESS = Pattern.compile(
            "\\..*|member\\..*|lost\\+found|fixtures|stdout|stderr|(.*\\.)?(log|out|err|pid|conf|ya?ml|json|env)");

    /** @throws UnusableDataDirException if there are such files */
    void requireNone() {
        List<String> names = names();
        if (!names.isEmpty()) {
            String rest = names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "";
            throw new UnusableDataDirException(dir.root() + " belongs to something else, for it has "
                    + names.stream().limit(MAX_NAMES).collect(Collectors.joining(", ")) + rest
                    + ": choose an empty or new directory as --data-dir; to use this one anyway, first create "
                    + dir.member());
        }
    }

    private List<String> names() {
        if (!Files.isDirectory(dir.root()) || Files.exists(dir.member())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(dir.root())) {
            return files.filter(file -> !dir.log().startsWith(file))
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !HARMLESS.matcher(name).matches())
                    .sorted()
                    .toList();
        } catch (IOException unreadable) {
            throw new UnusableDataDirException(
                    "the directory " + dir.root() + " can't be read: " + unreadable, unreadable);
        }
    }
}
