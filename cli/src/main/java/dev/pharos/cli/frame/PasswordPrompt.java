package dev.pharos.cli.frame;

import dev.pharos.cli.frame.ProcessContext.Stream;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.platform.OperatingSystem;
import dev.pharos.wire.internal.tls.PemFiles;
import java.io.Console;

/** Asks for a password without echo on a terminal, or reads it from a line of standard input or of a file. */
public final class PasswordPrompt {
    private PasswordPrompt() {}

    /**
     * Reads one password; empty if standard input has ended.
     *
     * @throws ExitException if the user closes the input of the terminal
     */
    public static String ask(RunningCommand command, String prompt) {
        Console console = command.processContext().terminals().contains(Stream.IN) ? System.console() : null;
        if (console == null) {
            command.out().print(prompt).flush();
            StringBuilder line = new StringBuilder();
            StandardInputReader.readLine(command.processContext().in(), line);
            command.out().line("").flush();
            return line.toString();
        }
        command.out().flush();
        char[] typed = console.readPassword("%s", prompt);
        if (typed == null) {
            throw ExitException.error("EOF");
        }
        return ByteText.of(new String(typed).getBytes(OperatingSystem.encodingOfInput(console.charset())));
    }

    /**
     * Reads the password in the first line of a file.
     *
     * @throws IllegalArgumentException if the file can't be read
     */
    public static String readFile(String file) {
        return ByteText.of(PemFiles.read(RawProcessArguments.path(file)))
                .lines()
                .findFirst()
                .orElse("");
    }
}
