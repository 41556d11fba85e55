package dev.pharos.kvstore.datadir;

import dev.pharos.kvstore.backup.FilledStore;
import dev.pharos.kvstore.datadir.DataDir.RestoredBackupImport;
import dev.pharos.kvstore.datadir.DataDir.RestoredBackupImport.Step;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import java.nio.file.Path;
import java.util.Optional;

/** A process that imports a restored backup and ends after a given step, without cleaning up. */
public final class CrashingImportProcess {
    static final int STATUS = 77;

    private CrashingImportProcess() {}

    public static void main(String[] arguments) {
        DataDir dir = DataDir.at(Path.of(arguments[0]), Optional.empty());
        Step last = Step.valueOf(arguments[1]);
        RestoredFromBackup restored = (RestoredFromBackup) dir.inspect();
        new RestoredBackupImport(dir, restored, FilledStore.LITTLE_MEMORY, step -> {
                    if (step == last) {
                        Runtime.getRuntime().halt(STATUS);
                    }
                })
                .run();
    }
}
