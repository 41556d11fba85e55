package dev.pharos.cli.frame;

import dev.pharos.runtime.process.ExitException;

/** Asks before a command destroys or overwrites something. */
public final class Confirmation {
    public static final Flag YES =
            Flag.bool("yes", "do not ask for confirmation").withShorthand('y');
    public static final Flag DRY_RUN = Flag.bool("dry-run", "show what would happen, but change nothing");

    private Confirmation() {}

    /** Asks, and throws an {@link ExitException} unless the answer is yes or {@link #YES} is set. */
    public static void require(RunningCommand command, String question) {
        if (command.arguments().isTrue(YES.name())) {
            return;
        }
        command.out().flush();
        command.err().print(question + " [y/N] ").flush();
        if (!new StandardInputReader(command).nextLineOrRest().strip().matches("(?i)y|yes")) {
            throw ExitException.error("canceled, and nothing was changed; to skip the confirmation, add --yes");
        }
    }
}
