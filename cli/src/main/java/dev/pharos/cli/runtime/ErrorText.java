package dev.pharos.cli.runtime;

import dev.pharos.cli.text.ByteText;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.GoStatusText;

/** Formats a failed call like etcd's tool. */
public final class ErrorText {
    private ErrorText() {}

    /** Only the message if Go's client knows the error, otherwise with the gRPC status code. */
    public static String of(CallFailedException failure) {
        boolean isKnown = failure.error().filter(EtcdError::knownToGoClient).isPresent();
        return ByteText.ofUnicode(
                isKnown || failure.isTimeout() ? failure.description() : GoStatusText.of(failure.status()));
    }
}
