package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.ResponseFormat;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.ResponseStream;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeStreamResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** {@code get}: prints a key or a range of keys. */
public final class GetCommand implements Command {
    static final List<Flag> FLAGS = List.of(
            Flag.string("consistency", "l", "Linearizable(l) or Serializable(s)"),
            Flag.bool("count-only", "Get only the count (with --write-out=fields)"),
            Flag.bool("from-key", "Get keys that are greater than or equal to the given key using byte compare"),
            Flag.bool("keys-only", "Get only the keys"),
            Flag.integer("limit", "0", "Maximum number of results"),
            Flag.integer("max-create-rev", "0", "Maximum creation revision"),
            Flag.integer("max-mod-rev", "0", "Maximum modification revision"),
            Flag.integer("min-create-rev", "0", "Minimum creation revision"),
            Flag.integer("min-mod-rev", "0", "Minimum modification revision"),
            Flag.string("order", "", "Order of results; ASCEND or DESCEND (ASCEND by default)"),
            Flag.bool("prefix", "Get keys with matching prefix"),
            Flag.bool("print-value-only", "Only write values when using the \"simple\" output format"),
            Flag.integer("rev", "0", "Specify the kv revision"),
            Flag.string("sort-by", "", "Sort target; CREATE, KEY, MODIFY, VALUE, or VERSION"),
            Flag.bool("stream", "Receive the result as a stream, for large ranges"));

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("get", "<key> [range_end]", "Gets the key or a range of keys", FLAGS);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        ParsedArguments arguments = command.arguments();
        RangeRequest request = request(arguments);
        boolean valuesOnly = arguments.isTrue("print-value-only");
        ResponseFormat format = command.format();
        if (arguments.isTrue("count-only") && !format.name().equals("fields")) {
            throw ExitException.badArguments("--count-only is only for `--write-out=fields`");
        }
        if (valuesOnly && !format.name().equals("simple")) {
            throw ExitException.badArguments("print-value-only is only for `--write-out=simple`");
        }
        RangeResponse response = arguments.isTrue("stream") ? fetchStream(command, request) : fetch(command, request);
        (valuesOnly ? command.valuesOnlyFormat() : format).range(response);
    }

    private static RangeResponse fetch(RunningCommand command, RangeRequest request) throws InterruptedException {
        return command.await(command.rpc().kv().range(request, command.timeout()));
    }

    /** Merges the parts of a stream, because the output formats expect a single response. */
    private static RangeResponse fetchStream(RunningCommand command, RangeRequest request) throws InterruptedException {
        RangeResponse.Builder whole = RangeResponse.newBuilder();
        Duration time = command.timeout();
        long start = System.nanoTime();
        try (ResponseStream<RangeStreamResponse> stream = command.rpc().kv().rangeStream(request)) {
            Optional<RangeStreamResponse> chunk = stream.next(time);
            while (chunk.isPresent()) {
                whole.mergeFrom(chunk.get().getRangeResponse());
                chunk = stream.next(time.minusNanos(System.nanoTime() - start));
            }
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.ERROR, failure);
        }
        return whole.build();
    }

    /** @throws ExitException if the arguments are invalid */
    static RangeRequest request(ParsedArguments arguments) {
        List<String> positional = arguments.positional();
        if (positional.isEmpty()) {
            throw ExitException.badArguments(
                    "get command needs one argument as key and an optional argument as range_end");
        }
        if (arguments.isTrue("keys-only") && arguments.isTrue("count-only")) {
            throw ExitException.badArguments(
                    "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        }
        RangeRequest.Builder request = RangeRequest.newBuilder().setSerializable(isSerializable(arguments));
        KeyRangeArguments.RawKeyRange range = KeyRangeArguments.parse(arguments);
        sort(arguments, request);
        return request.setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .setLimit(arguments.integer("limit"))
                .setRevision(Math.max(0, arguments.integer("rev")))
                .setKeysOnly(arguments.isTrue("keys-only"))
                .setCountOnly(arguments.isTrue("count-only"))
                .setMinCreateRevision(Math.max(0, arguments.integer("min-create-rev")))
                .setMaxCreateRevision(Math.max(0, arguments.integer("max-create-rev")))
                .setMinModRevision(Math.max(0, arguments.integer("min-mod-rev")))
                .setMaxModRevision(Math.max(0, arguments.integer("max-mod-rev")))
                .build();
    }

    static boolean isSerializable(ParsedArguments arguments) {
        return switch (arguments.string("consistency")) {
            case "s" -> true;
            case "l" -> false;
            default ->
                throw new ExitException(
                        ExitCode.BAD_FEATURE, "unknown consistency flag \"" + arguments.string("consistency") + "\"");
        };
    }

    /** Results are sorted by key anyway, so a request for that needs no sorting in the server. */
    private static void sort(ParsedArguments arguments, RangeRequest.Builder request) {
        SortOrder order = switch (arguments.string("order").toUpperCase(Locale.ROOT)) {
            case "ASCEND" -> SortOrder.ASCEND;
            case "DESCEND" -> SortOrder.DESCEND;
            case "" -> SortOrder.NONE;
            default -> throw new ExitException(ExitCode.BAD_FEATURE, "bad sort order " + arguments.string("order"));
        };
        SortTarget target = switch (arguments.string("sort-by").toUpperCase(Locale.ROOT)) {
            case "CREATE" -> SortTarget.CREATE;
            case "KEY", "" -> SortTarget.KEY;
            case "MODIFY" -> SortTarget.MOD;
            case "VALUE" -> SortTarget.VALUE;
            case "VERSION" -> SortTarget.VERSION;
            default -> throw new ExitException(ExitCode.BAD_FEATURE, "bad sort target " + arguments.string("sort-by"));
        };
        boolean isNatural = target == SortTarget.KEY && order != SortOrder.DESCEND;
        request.setSortTarget(target).setSortOrder(isNatural ? SortOrder.NONE : order);
    }
}
