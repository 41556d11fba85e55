package dev.pharos.etcdctl.discover;

import dev.pharos.etcdctl.runtime.ProcessContext;
import dev.pharos.etcdctl.runtime.RawProcessArguments;
import java.util.logging.LogManager;

/** The main class of {@code bin/pharos-discover}. */
public final class DiscoverMain {
    private DiscoverMain() {}

    /** Halts the JVM at the end, which is faster than an orderly shutdown. */
    public static void main(String[] arguments) throws InterruptedException {
        // The output itself shows unreadable values; log lines of libraries would only mix with it.
        LogManager.getLogManager().reset();
        Runtime.getRuntime()
                .halt(new DiscoverProgram(ProcessContext.ofThisProcess())
                        .run(RawProcessArguments.arguments(arguments)));
    }
}
