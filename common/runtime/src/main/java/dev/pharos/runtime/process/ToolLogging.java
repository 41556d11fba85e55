package dev.pharos.runtime.process;

import dev.pharos.runtime.text.TerminalText;
import java.util.function.UnaryOperator;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** The format of the logs of the agent and of {@code haproxy-template}. */
public final class ToolLogging {
    private ToolLogging() {}

    /** Replaces the Java options that the client's error messages recommend with the equivalent command-line flags. */
    public static String namingFlags(String message) {
        return message.replace("or correct the endpoint", "or correct --endpoints")
                .replace("TlsOptions.caCertificates", "--cacert")
                .replace("TlsOptions.certificate", "--cert and --key")
                .replace("set TlsOptions.serverName", "use a host name from the certificate in --endpoints");
    }

    /**
     * Sets the format, unless the user has chosen one. Control characters are replaced, and continuation lines are
     * indented, so that a string from the registry cannot forge a log entry.
     *
     * @param rewording is applied to each entry
     */
    public static void install(UnaryOperator<String> rewording) {
        System.getProperties()
                .putIfAbsent("java.util.logging.SimpleFormatter.format", "%1$tFT%1$tT.%1$tL %4$-7s %5$s%6$s%n");
        for (Handler handler : Logger.getLogger("").getHandlers()) {
            if (handler.getFormatter() instanceof SimpleFormatter) {
                handler.setFormatter(new SimpleFormatter() {
                    @Override
                    public String format(LogRecord entry) {
                        String text = TerminalText.lines(rewording
                                .apply(namingFlags(super.format(entry)))
                                .stripTrailing());
                        return text.replace("\n", "\n  ") + "\n";
                    }
                });
            }
        }
    }
}
