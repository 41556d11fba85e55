package dev.pharos.wire.internal.platform;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The syntax of the shells into which users paste the commands that Pharos prints. */
public enum Shell {
    POSIX(""),
    COMMAND_PROMPT(".cmd"),
    POWERSHELL(".ps1");

    private final String extension;

    Shell(String extension) {
        this.extension = extension;
    }

    /** Returns the shells of this system. A program cannot tell which of them has started it. */
    public static List<Shell> ofThisSystem() {
        return OperatingSystem.isWindows() ? List.of(COMMAND_PROMPT, POWERSHELL) : List.of(POSIX);
    }

    /**
     * Quotes a word if necessary, so that it cannot inject a command. Both shells of Windows get the same result, in
     * which a question mark replaces each character that one of them would expand between double quotes.
     */
    public String word(String word) {
        if (this == POSIX) {
            return word.matches("[\\w./:@][\\w./:@,=+-]*") ? word : "'" + word.replace("'", "'\\''") + "'";
        }
        return word.matches("[\\w./:\\\\][\\w./:\\\\-]*")
                ? word
                : '"' + word.replaceAll("[\"\u201c-\u201e$`%!\\p{Cc}]", "?").replaceAll("(\\\\+)$", "$1$1") + '"';
    }

    /**
     * Returns the line of a script that sets an environment variable, or clears it if the value is empty.
     *
     * @param directory of the script. The Command Prompt does not read UTF-8, so its paths are relative to that.
     */
    public String assignment(String name, String value, Path directory) {
        return switch (this) {
            case POSIX -> "export " + name + "=" + (value.isEmpty() ? "" : word(value));
            case COMMAND_PROMPT ->
                "@set \"" + name + "="
                        + value.replace(directory + "\\", "\0")
                                .replace("%", "%%")
                                .replace("\0", "%~dp0") + "\"";
            case POWERSHELL -> "$env:" + name + " = '" + value.replace("'", "''") + "'";
        };
    }

    /**
     * Returns the arguments as the user typed them. On Windows, {@code java.exe} expands wildcards and replaces the
     * characters that the system's code page lacks, so the batch files also pass their command line in a variable.
     */
    public static List<String> typedArguments(String... fromJvm) {
        return argumentsVariable()
                .map(System::getenv)
                .map(Shell::splitWindowsCommandLine)
                .orElseGet(() -> List.of(fromJvm));
    }

    /** Returns the name of the variable with the command line, which may contain a password. */
    static Optional<String> argumentsVariable() {
        return Optional.ofNullable(System.getProperty("pharos.arguments-variable"));
    }

    /** Returns the numbers of the standard streams that are terminals, if a launcher cannot tell. */
    @SuppressWarnings("SystemConsoleNull") // The batch files select the JDK's basic console, which needs a terminal.
    public static String guessTerminals() {
        return OperatingSystem.isWindows() && System.console() != null ? "0" : "";
    }

    /** Follows Microsoft's C runtime: backslashes escape only before a quote, and two quotes inside quotes are one. */
    static List<String> splitWindowsCommandLine(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean isInWord = false;
        boolean isQuoted = false;
        int backslashes = 0;
        for (int i = 0; i < line.length(); i++) {
            char next = line.charAt(i);
            boolean isSeparator = !isQuoted && (next == ' ' || next == '\t');
            if (next == '"') {
                word.setLength(word.length() - (backslashes + 1) / 2);
                if (backslashes % 2 == 1) {
                    word.append('"');
                } else if (isQuoted && line.startsWith("\"", i + 1)) {
                    word.append(line.charAt(++i));
                } else {
                    isQuoted = !isQuoted;
                }
            } else if (!isSeparator) {
                word.append(next);
            } else if (isInWord) {
                words.add(word.toString());
                word.setLength(0);
            }
            isInWord = !isSeparator;
            backslashes = next == '\\' ? backslashes + 1 : 0;
        }
        if (isInWord) {
            words.add(word.toString());
        }
        return words;
    }

    /** Adds this shell's extension to the name of a script. */
    public Path script(Path file) {
        return file.resolveSibling(file.getFileName() + extension);
    }

    /** Returns the command that runs a script in the current shell. */
    public String source(Path script) {
        return switch (this) {
            case POSIX -> ". " + word(script.toString());
            case COMMAND_PROMPT -> "call " + word(script.toString());
            // By default, PowerShell refuses to run script files.
            case POWERSHELL -> "Get-Content -Raw -Encoding UTF8 " + word(script.toString()) + " | Invoke-Expression";
        };
    }
}
