package dev.pharos.testkit.architecture;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Every package with sources has a package-info, whose Javadoc says what it is for. */
final class PackageInfoRule implements ArchitectureRule {
    /** The Javadoc before the package declaration and its annotations. */
    private static final Pattern PAGE = Pattern.compile("\\A\\s*/\\*\\*(.*?)\\*/", Pattern.DOTALL);

    @Override
    public String claim() {
        return "every package has a package-info with Javadoc";
    }

    @Override
    public List<String> violations(ModuleUnderTest module) {
        SourceTree sources = module.sources();
        TreeSet<Path> directories = new TreeSet<>();
        for (Path file : sources.files()) {
            directories.add(file.resolveSibling(SourceTree.PACKAGE_INFO));
        }
        List<String> found = new ArrayList<>();
        for (Path page : directories) {
            if (!sources.has(page)) {
                found.add(page + " is missing");
            } else if (!PAGE.matcher(sources.text(page)).find()) {
                found.add(page + " has no Javadoc");
            }
        }
        return found;
    }
}
