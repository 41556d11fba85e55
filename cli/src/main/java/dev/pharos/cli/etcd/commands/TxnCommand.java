package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.ArgumentParser;
import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.ShellWords;
import dev.pharos.cli.frame.StandardInputReader;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareResult;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareTarget;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
        command.positional(0, "txn command does not accept argument");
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
        command.format().txn(command.await(command.rpc().kv().txn(request.build(), command.unlimited())));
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

    /** Parses the comparisons and requests of a transaction. */
    private static final class TxnParser {
        private static final String QUOTED = "\\s*(\"(?:[^\"\\\\]|\\\\.)*\")";

        /**
         * A comparison after the target and its opening bracket: a quoted key, the closing bracket, an operator and a
         * quoted value. All but the key are optional here, so that the error can name the parts that were found.
         */
        private static final Pattern COMPARISON =
                Pattern.compile(QUOTED + "(?:\\)\\s*(\\S+)(?:\\s+" + QUOTED + ")?)?.*", Pattern.DOTALL);

        /** @throws ExitException if the line is not a comparison */
        static Compare parseComparison(String line) {
            int bracket = line.indexOf('(');
            if (bracket < 0) {
                throw error("malformed comparison: " + line);
            }
            String target = line.substring(0, bracket);
            Matcher parts = COMPARISON.matcher(line.substring(bracket + 1));
            boolean begins = parts.matches();
            Optional<String> key = begins ? GoStringLiterals.unquote(parts.group(1)) : Optional.empty();
            Optional<String> operator = begins ? Optional.ofNullable(parts.group(2)) : Optional.empty();
            Optional<String> value =
                    begins ? Optional.ofNullable(parts.group(3)).flatMap(GoStringLiterals::unquote) : Optional.empty();
            if (key.isEmpty() || operator.isEmpty() || value.isEmpty()) {
                throw error("malformed comparison: " + line + "; got " + target + "("
                        + GoStringLiterals.quote(key.orElse("")) + ") " + operator.orElse("") + " "
                        + GoStringLiterals.quote(value.orElse("")));
            }
            CompareResult result = switch (operator.get()) {
                case "=" -> CompareResult.EQUAL;
                case "!=" -> CompareResult.NOT_EQUAL;
                case "<" -> CompareResult.LESS;
                case ">" -> CompareResult.GREATER;
                default -> throw error("malformed comparison: " + line + " (unknown operator " + operator.get() + ")");
            };
            Compare.Builder compare =
                    Compare.newBuilder().setKey(ByteText.byteString(key.get())).setResult(result);
            try {
                setTarget(compare, target, value.get(), line);
            } catch (IllegalArgumentException noNumber) {
                throw error("invalid txn compare request: " + line);
            }
            return compare.build();
        }

        private static void setTarget(Compare.Builder compare, String target, String value, String line) {
            switch (target) {
                case "ver", "version" ->
                    compare.setTarget(CompareTarget.VERSION).setVersion(GoNumberParser.parseInt(value, 10));
                case "c", "create" ->
                    compare.setTarget(CompareTarget.CREATE).setCreateRevision(GoNumberParser.parseInt(value, 10));
                case "m", "mod" ->
                    compare.setTarget(CompareTarget.MOD).setModRevision(GoNumberParser.parseInt(value, 10));
                case "val", "value" -> compare.setTarget(CompareTarget.VALUE).setValue(ByteText.byteString(value));
                case "lease" -> compare.setTarget(CompareTarget.LEASE).setLease(GoNumberParser.parseInt(value, 16));
                default -> throw error("malformed comparison: " + line + " (unknown target " + target + ")");
            }
        }

        /** @throws ExitException if the line is not a request */
        static RequestOp parseOperation(String line) {
            List<String> words = splitWords(line);
            if (words.size() < 2) {
                throw error("invalid txn compare request: " + line);
            }
            List<String> rest = words.subList(1, words.size());
            return switch (words.get(0)) {
                case "get" ->
                    RequestOp.newBuilder()
                            .setRequestRange(GetCommand.request(parseFlags(GetCommand.FLAGS, rest, line)))
                            .build();
                case "put" ->
                    RequestOp.newBuilder()
                            .setRequestPut(PutCommand.request(parseFlags(PutCommand.FLAGS, rest, line), () -> ""))
                            .build();
                case "del" ->
                    RequestOp.newBuilder()
                            .setRequestDeleteRange(DeleteCommand.request(parseFlags(DeleteCommand.FLAGS, rest, line)))
                            .build();
                default -> throw error("invalid txn request: " + line);
            };
        }

        private static List<String> splitWords(String line) {
            try {
                return ShellWords.split(line);
            } catch (IllegalArgumentException badEscape) {
                throw error(String.valueOf(badEscape.getMessage()));
            }
        }

        private static ParsedArguments parseFlags(List<Flag> flags, List<String> words, String line) {
            try {
                return ArgumentParser.parse(flags, words);
            } catch (UsageException unknown) {
                throw error("invalid txn request: " + line);
            }
        }

        private static ExitException error(String text) {
            return new ExitException(ExitCode.INVALID_INPUT, text);
        }
    }
}
