package dev.pharos.recovery.datadir;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The options of {@code snapshot restore}.
 *
 * @param walDir the directory for the log, if that isn't to be in the data directory
 * @param advertisedUrls the peer URLs of the restored member, separated by commas
 */
public record RestoreOptions(
        Path dataDir,
        Optional<Path> walDir,
        String name,
        String initialCluster,
        String token,
        String advertisedUrls,
        HashCheck hashCheck,
        Numbers numbers) {
    /**
     * The numeric options.
     *
     * @param bump how much to raise the latest revision; older revisions then count as compacted. 0 leaves it as it is
     * @param mapBytes the memory map size, which only appears in the log
     */
    public record Numbers(long bump, long mapBytes) {}

    long bump() {
        return numbers.bump();
    }

    long mapBytes() {
        return numbers.mapBytes();
    }

    /** Whether to check the digest at the end of the snapshot. */
    public enum HashCheck {
        REQUIRED,
        SKIPPED
    }
}
