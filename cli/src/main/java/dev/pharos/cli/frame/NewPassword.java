package dev.pharos.cli.frame;

import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Creates passwords for users that applications log in as. */
public final class NewPassword {
    private static final int BYTES = 16;

    private NewPassword() {}

    public static String random() {
        byte[] bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /**
     * Returns the password in the first line of a file. A missing file is created, so that only its owner can read it.
     *
     * @throws ExitException if the file can't be used
     */
    public static String inFile(Path file) {
        try {
            if (!Files.exists(file)) {
                Files.createFile(file, PlatformFiles.privateFile());
                Files.writeString(file, random() + "\n", StandardOpenOption.SYNC);
            }
            return Files.readString(file)
                    .lines()
                    .findFirst()
                    .filter(line -> !line.isEmpty())
                    .orElseThrow(() -> new IOException("the first line of the file is empty"));
        } catch (IOException failure) {
            throw ExitException.error(ByteText.ofUnicode("cannot use " + file + " for the password: " + failure));
        }
    }
}
