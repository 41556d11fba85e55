package dev.pharos.cli.etcd.etcdutl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.cli.frame.ArgumentParser;
import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.CommandFinder.Found;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.kvstore.backend.NativeLibraryException;
import dev.pharos.recovery.datadir.ToolLog;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.FileErrorText;
import dev.pharos.runtime.text.ProgressLine;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.LogManager;

/** The main class of {@code etcdutl}, which works on the files of stopped members of Pharos and etcd. */
public final class EtcdutlMain {
    private static final String TERMINALS = "pharos.terminals";
    private static final String STANDARD_ERROR = "2";

    private EtcdutlMain() {}

    public static void main(String[] arguments) {
        // Errors arrive as exceptions; log lines of libraries would only mix with the output.
        LogManager.getLogManager().reset();
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, ISO_8859_1);
        PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);
        boolean isTerminal = System.getProperty(TERMINALS, "").contains(STANDARD_ERROR);
        ProgressLine progress = isTerminal ? ProgressLine.on(err::print, System::nanoTime) : ProgressLine.disabled();
        ToolLog log = new ToolLog(err, Clock.system(ZoneId.systemDefault()));
        int status = run(new ToolContext(out, err, log, progress), arguments);
        out.flush();
        // Threads of libraries must not keep the process running.
        System.exit(status);
    }

    /** Runs a command line and returns the exit code. */
    public static int run(ToolContext context, String... arguments) {
        try {
            return execute(context, List.of(arguments));
        } catch (ExitException exit) {
            return fail(context, exit.text(), exit.status());
        } catch (UncheckedIOException failure) {
            return fail(context, FileErrorText.of(failure), ExitCode.ERROR.number());
        } catch (NativeLibraryException failure) {
            return fail(context, String.valueOf(failure.getMessage()), ExitCode.ERROR.number());
        } catch (RuntimeException bug) {
            return fail(context, "unexpected: " + bug, ExitCode.ERROR.number());
        } catch (OutOfMemoryError full) {
            return fail(context, "out of memory; try again with PHAROS_JAVA_OPTS=-Xmx4g", ExitCode.ERROR.number());
        }
    }

    private static int execute(ToolContext context, List<String> arguments) {
        Found found;
        try {
            found = EtcdutlCommands.FINDER.find(arguments);
        } catch (UsageException unknown) {
            return printUsageError(context, unknown, "Run 'etcdutl --help' for usage.\n");
        }
        String help = EtcdutlHelp.page(found.path()).orElseThrow();
        Optional<EtcdutlCommand> command = EtcdutlCommands.find(found.path());
        List<Flag> flags = new ArrayList<>(EtcdutlCommands.GLOBAL_FLAGS);
        flags.add(EtcdutlHelp.helpFlag(found.path()));
        command.ifPresent(present -> flags.addAll(present.syntax().flags()));
        try {
            ParsedArguments parsed = ArgumentParser.parse(flags, found.rest());
            if (command.isEmpty() || parsed.isTrue("help")) {
                context.out().print(help);
            } else {
                command.get().action().accept(parsed, context);
            }
            return ExitCode.SUCCESS.number();
        } catch (UsageException error) {
            return printUsageError(context, error, help + "\n");
        }
    }

    /** Prints the error twice, as etcd's tool does. */
    private static int printUsageError(ToolContext context, UsageException error, String help) {
        String line = "Error: " + error.text() + "\n";
        context.err().print(line + help + line);
        return ExitCode.ERROR.number();
    }

    /** Prints the error on a single line. */
    private static int fail(ToolContext context, String text, int status) {
        context.progress().clear();
        context.err().print("Error: " + text.replace("\r", "").replace("\n", " ") + "\n");
        return status;
    }
}
