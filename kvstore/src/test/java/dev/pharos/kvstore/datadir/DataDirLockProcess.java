package dev.pharos.kvstore.datadir;

import dev.pharos.kvstore.backend.Backend.BackendOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Locks a data directory until its input ends or it is killed. */
public final class DataDirLockProcess {
    static final String CLAIMED = "claimed";

    private DataDirLockProcess() {}

    public static void main(String[] arguments) throws IOException {
        DataDir dir = DataDir.at(Path.of(arguments[0]), Optional.empty());
        try (var lock = dir.lock(Duration.ZERO, BackendOptions.defaults())) {
            System.out.println(lock == null ? "" : CLAIMED);
            int end = System.in.read();
            System.out.println(end);
        }
    }
}
