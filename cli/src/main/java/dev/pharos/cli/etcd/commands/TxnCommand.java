package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.StandardInputReader;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.util.function.Consumer;

/** {@code txn}: reads a transaction from standard input and runs it. */
public final class TxnCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "txn",
                "",
                "Txn processes all the requests in one transaction",
                Flag.bool("interactive", "Input transaction in interactive mode")
                        .withShorthand('i'));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        if (!command.positional().isEmpty()) {
            throw ExitException.badArguments("txn command does not accept argument");
        }
        StandardInputReader lines = new StandardInputReader(command);
        TxnRequest.Builder request = TxnRequest.newBuilder();
        readSection(command, lines, "compares:", line -> request.addCompare(TxnParser.parseComparison(line)));
        readSection(
                command,
                lines,
                "success requests (get, put, del):",
                line -> request.addSuccess(TxnParser.parseOperation(line)));
        readSection(
                command,
                lines,
                "failure requests (get, put, del):",
                line -> request.addFailure(TxnParser.parseOperation(line)));
        command.format().txn(command.await(command.client().rpc().kv().txn(request.build(), command.unlimited())));
    }

    /** Reads the lines of one part, up to an empty line. */
    private static void readSection(
            RunningCommand command, StandardInputReader lines, String prompt, Consumer<String> line) {
        if (command.arguments().isTrue("interactive")) {
            command.out().line(prompt).flush();
        }
        String next = readLine(lines);
        while (!next.isEmpty()) {
            line.accept(next);
            next = readLine(lines);
        }
    }

    private static String readLine(StandardInputReader lines) {
        return lines.nextLine()
                .orElseThrow(() -> new ExitException(ExitCode.INVALID_INPUT, "EOF"))
                .strip();
    }
}
