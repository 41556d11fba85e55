package dev.pharos.haproxy;

import dev.pharos.haproxy.command.HaproxyTemplateCommands;
import dev.pharos.runtime.process.ToolLogging;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/** The main class of {@code bin/haproxy-template}. */
public final class HaproxyTemplateMain {
    private HaproxyTemplateMain() {}

    public static void main(String[] arguments) {
        ToolLogging.install(UnaryOperator.identity());
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(main), "shutdown"));
        int code = HaproxyTemplateCommands.execute(arguments, writer(FileDescriptor.out), writer(FileDescriptor.err));
        // Threads of libraries could delay the exit.
        Runtime.getRuntime().halt(code);
    }

    /** Runs after a signal: interrupts the main thread and waits until it has stopped cleanly. */
    private static void stop(Thread main) {
        main.interrupt();
        try {
            main.join();
        } catch (InterruptedException impossible) {
            Thread.currentThread().interrupt();
        }
    }

    private static PrintWriter writer(FileDescriptor to) {
        return new PrintWriter(new FileOutputStream(to), true, StandardCharsets.UTF_8);
    }
}
