package dev.pharos.cli.pharos.services;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;

/**
 * Forwards SIGHUP, SIGUSR1 and SIGUSR2 to a child process. {@code sun.misc.Signal} is called by reflection, because
 * javac reports a warning for each direct use that can't be suppressed.
 */
final class SignalForwarder {
    private static final List<String> SIGNALS = List.of("HUP", "USR1", "USR2");

    private SignalForwarder() {}

    /** Starts to forward signals. Does nothing if the JVM doesn't support them. */
    static void forwardTo(long process) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            for (String name : SIGNALS) {
                Object listener = Proxy.newProxyInstance(
                        SignalForwarder.class.getClassLoader(), new Class<?>[] {handler}, (self, method, arguments) -> {
                            send(name, process);
                            return null;
                        });
                signal.getMethod("handle", signal, handler)
                        .invoke(null, signal.getConstructor(String.class).newInstance(name), listener);
            }
        } catch (ReflectiveOperationException elsewhere) {
            // Not essential: the command still ends with this program.
            System.getLogger(SignalForwarder.class.getName())
                    .log(System.Logger.Level.DEBUG, "signals are not forwarded", elsewhere);
        }
    }

    /** Uses a shell, because Java can only send signals that end a process. */
    private static void send(String name, long process) throws IOException {
        new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + process).start();
    }
}
