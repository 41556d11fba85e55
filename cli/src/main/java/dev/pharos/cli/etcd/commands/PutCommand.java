package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** {@code put}: writes a key. */
public final class PutCommand implements Command {
    static final List<Flag> FLAGS = List.of(
            Flag.bool("ignore-lease", "updates the key using its current lease"),
            Flag.bool("ignore-value", "updates the key using its current value"),
            Flag.string("lease", "0", "lease ID (in hexadecimal) to attach to the key"),
            Flag.bool("prev-kv", "return the previous key-value pair before modification"));

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "put",
                "<key> <value>",
                "Puts the given key into the store; reads the value from stdin if it is not given",
                FLAGS);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        PutRequest request = request(command.arguments(), () -> readStandardInput(command));
        command.format().put(command.await(command.rpc().kv().put(request, command.timeout())));
    }

    private static String readStandardInput(RunningCommand command) {
        try {
            return ByteText.of(command.processContext().in().readAllBytes());
        } catch (IOException gone) {
            throw ExitException.error("cannot read the value from standard input: " + gone.getMessage());
        }
    }

    /**
     * @param input supplies the value if it isn't an argument
     * @throws ExitException if the arguments are invalid
     */
    static PutRequest request(ParsedArguments arguments, Supplier<String> input) {
        List<String> positional = arguments.positional();
        if (positional.isEmpty()) {
            throw missingArguments();
        }
        if (arguments.isTrue("ignore-value") && positional.size() > 1) {
            throw ExitException.badArguments("put command needs only 1 argument when 'ignore-value' is set");
        }
        long lease = lease(arguments.string("lease"));
        String value = "";
        if (positional.size() > 1) {
            value = positional.get(1);
        } else if (!arguments.isTrue("ignore-value")) {
            value = input.get();
            if (value.isEmpty()) {
                throw missingArguments();
            }
        }
        return PutRequest.newBuilder()
                .setKey(ByteText.byteString(positional.get(0)))
                .setValue(ByteText.byteString(value))
                .setLease(lease)
                .setPrevKv(arguments.isTrue("prev-kv"))
                .setIgnoreValue(arguments.isTrue("ignore-value"))
                .setIgnoreLease(arguments.isTrue("ignore-lease"))
                .build();
    }

    private static ExitException missingArguments() {
        return ExitException.badArguments("put command needs 1 argument and input from stdin or 2 arguments");
    }

    private static long lease(String digits) {
        try {
            return GoNumberParser.parseInt(digits, 16);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments("bad lease ID (" + wrong.getMessage() + "), expecting ID in Hex");
        }
    }
}
