package dev.pharos.runtime.process;

import dev.pharos.wire.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/**
 * The release of Pharos that runs, as the build has written it into the jar.
 *
 * @param commit the abbreviated Git commit, with {@code -dirty} if files differed from it; empty if it is unknown
 * @hidden
 */
@Internal
public record BuildInfo(String version, String commit) {
    private static final BuildInfo CURRENT = read();

    public static BuildInfo current() {
        return CURRENT;
    }

    private static BuildInfo read() {
        Properties build = new Properties();
        try (InputStream in = BuildInfo.class.getResourceAsStream("build.properties")) {
            build.load(Objects.requireNonNull(in, "the jar of pharos-runtime has no build.properties"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        // Maven leaves the placeholder if the build doesn't know the commit.
        String commit = build.getProperty("commit", "");
        return new BuildInfo(build.getProperty("version", ""), commit.startsWith("$") ? "" : commit);
    }

    /** Returns the line that all Pharos tools print for their version. */
    public String line() {
        return "Pharos Version: " + this;
    }

    @Override
    public String toString() {
        return commit.isEmpty() ? version : version + " (" + commit + ")";
    }
}
