package dev.pharos.cli.pharos;

import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.runtime.process.RawProcessArguments;
import java.util.logging.LogManager;

/** The main class of the commands of {@code bin/pharos} that start neither a member nor an agent. */
public final class PharosMain {
    private PharosMain() {}

    /** Halts the JVM at the end, which is faster than an orderly shutdown. */
    public static void main(String[] arguments) throws InterruptedException {
        // The output itself shows unreadable values; log lines of libraries would only mix with it.
        LogManager.getLogManager().reset();
        Runtime.getRuntime()
                .halt(new PharosProgram(ProcessContext.ofThisProcess()).run(RawProcessArguments.arguments(arguments)));
    }
}
