package dev.pharos.runtime.process;

import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Exits the process with an exit code, and prints the message to standard error unless it is empty. */
public final class ExitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final String text;

    public ExitException(ExitCode code, String text) {
        this(code.number(), text, null);
    }

    /** For a failure about which the command may also print a hint. */
    public ExitException(ExitCode code, String text, Throwable cause) {
        this(code.number(), text, cause);
    }

    private ExitException(int status, String text, @Nullable Throwable cause) {
        super(text, cause, false, false);
        this.status = status;
        this.text = text;
    }

    /** Exits the process without printing anything. */
    public static ExitException silent(int status) {
        return new ExitException(status, "", null);
    }

    /** Passes on the exit code of a child process, with the message of Go's {@code os/exec}. */
    public static ExitException ofChildProcess(int status) {
        return new ExitException(status, "exit status " + status, null);
    }

    public static ExitException error(String text) {
        return new ExitException(ExitCode.ERROR, text);
    }

    /** Like {@link #error}, for Unicode text that contains names which clients have chosen. */
    public static ExitException escapedError(String text) {
        return error(ByteText.ofUnicode(TerminalText.line(text)));
    }

    public static ExitException badArguments(String text) {
        return new ExitException(ExitCode.BAD_ARGUMENTS, text);
    }

    /**
     * Builds a value from the user's arguments. Only here is an {@link IllegalArgumentException} the user's mistake.
     */
    public static <T> T checkingArguments(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException invalid) {
            throw badArguments(ByteText.ofUnicode(TerminalText.lines(String.valueOf(invalid.getMessage()))));
        }
    }

    public int status() {
        return status;
    }

    public String text() {
        return text;
    }
}
