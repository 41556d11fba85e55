package dev.pharos.wire.internal;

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
            case UNKNOWN -> "Unknown";
            case INVALID_ARGUMENT -> "InvalidArgument";
            case DEADLINE_EXCEEDED -> "DeadlineExceeded";
            case NOT_FOUND -> "NotFound";
            case ALREADY_EXISTS -> "AlreadyExists";
            case PERMISSION_DENIED -> "PermissionDenied";
            case RESOURCE_EXHAUSTED -> "ResourceExhausted";
            case FAILED_PRECONDITION -> "FailedPrecondition";
            case ABORTED -> "Aborted";
            case OUT_OF_RANGE -> "OutOfRange";
            case UNIMPLEMENTED -> "Unimplemented";
            case INTERNAL -> "Internal";
            case UNAVAILABLE -> "Unavailable";
            case DATA_LOSS -> "DataLoss";
            case UNAUTHENTICATED -> "Unauthenticated";
        };
    }
}
