package dev.pharos.recovery.archive;

import java.io.IOException;

/** A file of a backup is missing, or isn't the one that was written under its name. Trying again doesn't help. */
public final class DamagedPieceException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedPieceException(String name, String problem) {
        super(name + " " + problem);
    }
}
