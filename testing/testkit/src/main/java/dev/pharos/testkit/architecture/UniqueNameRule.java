package dev.pharos.testkit.architecture;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Engineers find classes by their simple names: in stack traces, imports and search results. Generated classes don't
 * count.
 */
final class UniqueNameRule implements ArchitectureRule {
    @Override
    public String claim() {
        return "a simple class name occurs once in a module";
    }

    @Override
    public List<String> violations(ModuleUnderTest module) {
        Map<String, List<Path>> byName = module.sources().files().stream()
                .filter(file -> !file.endsWith(SourceTree.PACKAGE_INFO))
                .collect(Collectors.groupingBy(
                        file -> String.valueOf(file.getFileName()), TreeMap::new, Collectors.toList()));
        return byName.values().stream()
                .filter(files -> files.size() > 1)
                .map(files -> files.stream().map(Path::toString).collect(Collectors.joining(" and ")))
                .toList();
    }
}
