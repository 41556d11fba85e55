package dev.pharos.testkit.architecture;

import java.util.List;
import java.util.regex.Pattern;

/** Code that works only on some operating systems stays in one place, where each system has its alternative. */
final class PortabilityRule implements ArchitectureRule {
    /** {@code raft} has no dependencies, so its disk cannot use the package {@code platform}. The demo needs Unix. */
    private static final Pattern EXEMPT =
            Pattern.compile("(^|/)platform/|/FileSystemDisk\\.java$|/(testkit|testservers|demo)/");

    private static final Pattern SPECIFIC = Pattern.compile("PosixFile\\w+|separatorChar|ATOMIC_MOVE"
            + "|\"(/proc\\b|/sys/|/dev/(?!pharos)|/bin/|os\\.name|sun\\.misc\\."
            + "|(setsid|flock|systemd-notify)\"|(kill|sh|bash)\",\\s*\"-)");

    @Override
    public String claim() {
        return "only the package platform uses /proc, POSIX attributes, signals and the programs of a system";
    }

    @Override
    public List<String> violations(ModuleUnderTest module) {
        return module.sources().files().stream()
                .filter(file ->
                        !EXEMPT.matcher(file.toString().replace('\\', '/')).find())
                .flatMap(file -> SPECIFIC.matcher(module.sources().text(file))
                        .results()
                        .map(use -> file + " uses " + use.group()))
                .distinct()
                .toList();
    }
}
