package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.PasswordPrompt;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.StandardInputReader;
import dev.pharos.runtime.process.ExitException;

/** Reads the password of a new user, or a new password. */
final class NewPasswordReader {
    static final Flag INTERACTIVE_FLAG = new Flag(
            "interactive",
            Flag.NO_SHORTHAND,
            Flag.ValueType.BOOL,
            "true",
            "read the password from the terminal; if false, from standard input");

    private NewPasswordReader() {}

    /** Asks twice for the password, or reads the first word of standard input. */
    static String read(RunningCommand command, String user) {
        if (!command.arguments().isTrue("interactive")) {
            String line = new StandardInputReader(command).nextLineOrRest().strip();
            int end = 0;
            while (end < line.length() && !Character.isWhitespace(line.charAt(end))) {
                end++;
            }
            return line.substring(0, end);
        }
        String password = PasswordPrompt.ask(command, "Password of " + user + ": ");
        if (password.isEmpty()) {
            throw ExitException.badArguments("empty password");
        }
        String again = PasswordPrompt.ask(command, "Type password of " + user + " again for confirmation: ");
        if (!password.equals(again)) {
            throw ExitException.badArguments("given passwords are different");
        }
        return password;
    }
}
