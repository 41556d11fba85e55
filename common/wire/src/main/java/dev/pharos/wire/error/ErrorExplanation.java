package dev.pharos.wire.error;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.pharos.wire.Internal;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A human-readable explanation of an error. Clients compare etcd's error messages literally, so it is sent in
 * the details of the gRPC status, as a {@code google.rpc.LocalizedMessage}. The three messages are encoded by their
 * field numbers, because their generated classes come in a jar of 3 MB.
 *
 * @hidden
 */
@Internal
public final class ErrorExplanation {
    /** The prefix of the status description for a request that exceeds a quota. */
    public static final String QUOTA_EXCEEDED = "quota exceeded: ";

    /** The prefix of the status description for a request that exceeds a rate limit and may be retried. */
    public static final String RATE_EXCEEDED = "rate limit exceeded: ";

    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final ByteString TYPE_URL =
            ByteString.copyFromUtf8("type.googleapis.com/google.rpc.LocalizedMessage");

    private static final int STATUS_CODE = 1;
    private static final int STATUS_MESSAGE = 2;
    private static final int STATUS_DETAILS = 3;
    private static final int ANY_TYPE_URL = 1;
    private static final int ANY_VALUE = 2;
    private static final int LOCALIZED_LOCALE = 1;
    private static final int LOCALIZED_MESSAGE = 2;

    /** With these limits, the trailers fit into gRPC's default of 8 KiB even if each byte has to be escaped. */
    private static final int MAX_DESCRIPTION_BYTES = 800;

    private static final int MAX_EXPLANATION_BYTES = 2800;

    private ErrorExplanation() {}

    /**
     * Shortens a description that quotes a long request. A gRPC client closes the connection on which it receives
     * oversized trailers, so one client of a proxy could otherwise fail the calls of all others.
     */
    public static Status shorten(Status status) {
        String description = status.getDescription();
        return description == null ? status : status.withDescription(shorten(description, MAX_DESCRIPTION_BYTES));
    }

    /** Omits the middle of a text, because its end often says what to do. */
    private static String shorten(String text, int maxBytes) {
        ByteString bytes = ByteString.copyFromUtf8(text);
        if (bytes.size() <= maxBytes) {
            return text;
        }
        // The margin is for the ellipsis, and for the replacement characters of a split code point.
        int kept = maxBytes / 2 - 8;
        return bytes.substring(0, kept).toStringUtf8() + "..."
                + bytes.substring(bytes.size() - kept).toStringUtf8();
    }

    /** Returns an exception with this status and explanation, both shortened. An empty explanation adds no details. */
    public static StatusRuntimeException attach(Status original, String explanation) {
        Status status = shorten(original);
        if (explanation.isEmpty()) {
            return status.asRuntimeException();
        }
        UnknownFieldSet localized = UnknownFieldSet.newBuilder()
                .addField(LOCALIZED_LOCALE, field(ByteString.copyFromUtf8("en")))
                .addField(
                        LOCALIZED_MESSAGE, field(ByteString.copyFromUtf8(shorten(explanation, MAX_EXPLANATION_BYTES))))
                .build();
        UnknownFieldSet any = UnknownFieldSet.newBuilder()
                .addField(ANY_TYPE_URL, field(TYPE_URL))
                .addField(ANY_VALUE, field(localized.toByteString()))
                .build();
        UnknownFieldSet details = UnknownFieldSet.newBuilder()
                .mergeVarintField(STATUS_CODE, status.getCode().value())
                .addField(STATUS_MESSAGE, field(ByteString.copyFromUtf8(String.valueOf(status.getDescription()))))
                .addField(STATUS_DETAILS, field(any.toByteString()))
                .build();
        Metadata trailers = new Metadata();
        trailers.put(DETAILS, details.toByteArray());
        return status.withCause(null).asRuntimeException(trailers);
    }

    private static Field field(ByteString value) {
        return Field.newBuilder().addLengthDelimited(value).build();
    }

    /** Returns the explanation in the trailers of a failed call; empty if there is none. */
    public static String find(Status status, @Nullable Metadata trailers) {
        try {
            byte[] details = status.isOk() || trailers == null ? null : trailers.get(DETAILS);
            if (details == null) {
                return "";
            }
            for (ByteString any : values(ByteString.copyFrom(details), STATUS_DETAILS)) {
                if (value(any, ANY_TYPE_URL).equals(TYPE_URL)) {
                    return value(value(any, ANY_VALUE), LOCALIZED_MESSAGE).toStringUtf8();
                }
            }
            return "";
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            // The error itself is still reported.
            return "";
        }
    }

    private static List<ByteString> values(ByteString message, int field) throws InvalidProtocolBufferException {
        return UnknownFieldSet.parseFrom(message).getField(field).getLengthDelimitedList();
    }

    private static ByteString value(ByteString message, int field) throws InvalidProtocolBufferException {
        return values(message, field).stream().findFirst().orElse(ByteString.EMPTY);
    }
}
