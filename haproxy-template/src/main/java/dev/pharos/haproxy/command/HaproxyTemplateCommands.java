package dev.pharos.haproxy.command;

import dev.pharos.runtime.process.BuildInfo;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ScopeType;

/** The command line of {@code haproxy-template}. The default command is {@code run}. */
public final class HaproxyTemplateCommands {
    private HaproxyTemplateCommands() {}

    @Command(
            name = "haproxy-template",
            description = "Lets HAProxy, or any program with files, follow the registry; without a command, it runs.")
    private static final class Root {}

    private static final OptionSpec HELP = OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .scopeType(ScopeType.INHERIT)
            .description("say this")
            .build();

    private static final OptionSpec VERSION = OptionSpec.builder("--version")
            .versionHelp(true)
            .description("show the version")
            .build();

    /** Executes a command. Returns the exit code: 0 for success, 1 for an error, 2 for invalid arguments. */
    public static int execute(String[] arguments, PrintWriter out, PrintWriter err) {
        CommandLine line = new CommandLine(CommandSpec.forAnnotatedObject(new Root())
                        .addOption(HELP)
                        .addOption(VERSION)
                        .version(BuildInfo.current().line()))
                .addSubcommand(new RunCommand())
                .addSubcommand(new CheckCommand())
                .addSubcommand(new ExplainCommand())
                .addSubcommand(new GenerationsCommand())
                .addSubcommand(new RollbackCommand())
                .addSubcommand(new ResumeCommand())
                .addSubcommand(new StatusCommand())
                .registerConverter(Duration.class, new DurationConverter())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(out)
                .setErr(err)
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    err.println(words(failure));
                    return 1;
                });
        return line.execute(withCommand(arguments, line));
    }

    /** The message of a FileSystemException may be only the file's name, so its class is added. */
    private static String words(Exception failure) {
        String message = failure.getMessage();
        return message == null || failure instanceof FileSystemException ? failure.toString() : message;
    }

    private static String[] withCommand(String[] arguments, CommandLine line) {
        boolean isNamed = arguments.length > 0
                && (line.getSubcommands().containsKey(arguments[0]) || arguments[0].matches("-h|--help|--version"));
        if (isNamed) {
            return arguments;
        }
        String[] whole = new String[arguments.length + 1];
        whole[0] = "run";
        System.arraycopy(arguments, 0, whole, 1, arguments.length);
        return whole;
    }
}
