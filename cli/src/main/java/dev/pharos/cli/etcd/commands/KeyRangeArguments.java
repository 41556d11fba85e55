package dev.pharos.cli.etcd.commands;

import com.google.protobuf.ByteString;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.value.KeyRange;

/** Converts arguments and the flags {@code --prefix} and {@code --from-key} into a key range. */
public final class KeyRangeArguments {
    private KeyRangeArguments() {}

    /** The fields {@code key} and {@code range_end} of a request, unchecked: the server reports invalid ranges. */
    public record RawKeyRange(ByteString key, ByteString rangeEnd) {
        KeyRange toKeyRange() {
            return KeyRange.from(key, rangeEnd);
        }
    }

    /** All keys with a prefix. */
    public static RawKeyRange prefix(String key) {
        return toRawKeyRange(KeyRange.prefix(
                KeyRange.from(ByteText.byteString(key), ByteString.EMPTY).key()));
    }

    /** A key and all greater ones. */
    static RawKeyRange fromKey(String key) {
        return toRawKeyRange(KeyRange.fromKey(
                KeyRange.from(ByteText.byteString(key), ByteString.EMPTY).key()));
    }

    private static RawKeyRange toRawKeyRange(KeyRange range) {
        return new RawKeyRange(range.key().toByteString(), range.rangeEnd().toByteString());
    }

    /** A range, or a single key if {@code end} is empty. */
    static RawKeyRange of(String key, String end) {
        return new RawKeyRange(ByteText.byteString(key), ByteText.byteString(end));
    }

    /**
     * The range that positional arguments and flags describe.
     *
     * @param arguments with at least one positional argument
     * @throws ExitException if arguments and flags contradict each other
     */
    static RawKeyRange parse(ParsedArguments arguments) {
        boolean prefix = arguments.isTrue("prefix");
        boolean fromKey = arguments.isTrue("from-key");
        String key = arguments.positional().get(0);
        if (prefix && fromKey) {
            throw ExitException.badArguments("`--prefix` and `--from-key` cannot be set at the same time, choose one");
        }
        if (arguments.positional().size() == 1) {
            return prefix ? prefix(key) : fromKey ? fromKey(key) : of(key, "");
        }
        if (prefix || fromKey) {
            throw ExitException.badArguments(
                    "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        }
        return of(key, arguments.positional().get(1));
    }
}
