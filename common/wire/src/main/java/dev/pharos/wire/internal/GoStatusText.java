package dev.pharos.wire.internal;

import com.google.common.base.CaseFormat;
import io.grpc.Status;

/**
 * Formats a gRPC status as Go programs print it, in the cancel reasons of watches and in the error line of
 * {@code etcdctl}.
 */
public final class GoStatusText {
    private GoStatusText() {}

    public static String of(Status status) {
        String description = status.getDescription();
        return "rpc error: code = " + nameOf(status.getCode()) + " desc = " + (description == null ? "" : description);
    }

    public static String nameOf(Status.Code code) {
        return switch (code) {
            case OK -> "OK";
            case CANCELLED -> "Canceled";
            default -> CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, code.name());
        };
    }
}
