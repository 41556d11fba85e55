package dev.pharos.cli.frame;

import dev.pharos.cli.frame.ProcessContext.Stream;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.tls.PemFiles;
import java.io.Console;
import java.io.IOException;
import java.io.UncheckedIOException;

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
            String line = readLine(command);
            command.out().line("").flush();
            return line;
        }
        command.out().flush();
        char[] typed = console.readPassword("%s", prompt);
        if (typed == null) {
            throw new ExitException(ExitCode.ERROR, "EOF");
        }
        return ByteText.of(new String(typed).getBytes(console.charset()));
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

    private static String readLine(RunningCommand command) {
        StringBuilder line = new StringBuilder();
        try {
            int next = command.processContext().in().read();
            while (next >= 0 && next != '\n') {
                line.append((char) next);
                next = command.processContext().in().read();
            }
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
        return line.toString();
    }
}
