package dev.pharos.cli.frame;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.GoStatusText;

/** Formats a failed call like etcd's tool. */
public final class ErrorText {
    private ErrorText() {}

    /** Returns the exception that ends the program because of a failed call. */
    public static ExitException toExit(ExitCode code, CallFailedException failure) {
        return new ExitException(code, of(failure), failure);
    }

    /** Only the message if Go's client knows the error, otherwise with the gRPC status code. */
    public static String of(CallFailedException failure) {
        boolean isKnown = failure.error().filter(EtcdError::knownToGoClient).isPresent();
        return ByteText.ofUnicode(
                isKnown || failure.isTimeout() ? failure.description() : GoStatusText.of(failure.status()));
    }
}
