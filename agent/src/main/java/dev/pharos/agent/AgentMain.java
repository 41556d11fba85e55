package dev.pharos.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.runtime.process.ToolLogging;
import dev.pharos.wire.internal.platform.Shell;
import dev.pharos.wire.internal.platform.Systemd;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The main class of {@code bin/pharos agent}. It exits with 1 if it can't start, and with 2 for a wrong command line.
 */
public final class AgentMain {
    /** Held in a field, because an unreferenced logger is garbage-collected and loses its level. */
    private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

    private AgentMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        // Consul's checks may set this header.
        System.getProperties().putIfAbsent("jdk.httpclient.allowRestrictedHeaders", "host,connection");
        configureLog();
        try {
            List<String> words = Shell.typedArguments(arguments);
            CommandLine commandLine =
                    AgentCommand.parse(words.subList(words.indexOf("agent") == 0 ? 1 : 0, words.size()));
            if (commandLine.isUsageHelpRequested()) {
                exit(0, FileDescriptor.out, commandLine.getUsageMessage().stripTrailing());
            }
            if (commandLine.isVersionHelpRequested()) {
                exit(0, FileDescriptor.out, BuildInfo.current().line());
            }
            AgentLifecycle.LOG.log(System.Logger.Level.INFO, "starting the Pharos agent {0}", BuildInfo.current());
            AgentLifecycle agent = commandLine.<AgentCommand>getCommand().start();
            Runtime.getRuntime().addShutdownHook(new Thread(agent::close, "shutdown"));
            Systemd.notifyReady();
            new CountDownLatch(1).await();
        } catch (UnmatchedArgumentException unknown) {
            String similar = String.join(" or ", unknown.getSuggestions());
            exit(
                    2,
                    FileDescriptor.err,
                    // What follows an unknown option, such as --password, may be a secret.
                    "pharos agent: " + String.valueOf(unknown.getMessage()).replaceFirst("(?s)(=|', ').*", "'")
                            + (similar.isEmpty() ? "" : "; did you mean " + similar + "?")
                            + "\nSee --help for the options.");
        } catch (ParameterException | IllegalArgumentException invalid) {
            exit(2, FileDescriptor.err, "pharos agent: " + invalid.getMessage() + "\nSee --help for the options.");
        } catch (IOException failure) {
            exit(1, FileDescriptor.err, "pharos agent: " + failure.getMessage());
        }
    }

    /** gRPC would only add a stack trace to what the client reports anyway. */
    private static void configureLog() {
        GRPC_LOG.setLevel(Level.SEVERE);
        ToolLogging.install(text ->
                text.replace("the client's credentials", "--user and --password-file, or the token of a registration"));
    }

    private static void exit(int status, FileDescriptor stream, String message) {
        new PrintWriter(new FileOutputStream(stream), true, UTF_8).println(message);
        Runtime.getRuntime().halt(status);
    }
}
