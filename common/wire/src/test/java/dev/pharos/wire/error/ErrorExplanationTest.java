package dev.pharos.wire.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InternalMetadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErrorExplanationTest {
    private static final int GRPC_TRAILER_LIMIT_BYTES = 8192;

    /** The names of the trailers, the other trailers, and what HTTP/2 adds for each. */
    private static final int OVERHEAD_BYTES = 400;

    @ParameterizedTest
    @ValueSource(strings = {"%", "\u20ac", "\ud83d\ude00"})
    void a_long_error_keeps_both_ends_and_fits_into_the_trailers(String character) {
        String text = "cause " + character.repeat(10_000) + " remedy.";

        StatusRuntimeException error = ErrorExplanation.attach(Status.NOT_FOUND.withDescription(text), text);

        String description = error.getStatus().getDescription();
        assertThat(description).startsWith("cause ").endsWith(" remedy.");
        assertThat(ErrorExplanation.find(error.getStatus(), error.getTrailers()))
                .startsWith("cause ")
                .endsWith(" remedy.");
        assertThat(ErrorExplanation.shorten(error.getStatus()).getDescription()).isEqualTo(description);
        int escapedBytes = 3 * description.getBytes(StandardCharsets.UTF_8).length;
        int base64Bytes = InternalMetadata.serialize(error.getTrailers())[1].length * 4 / 3;
        assertThat(escapedBytes + base64Bytes + OVERHEAD_BYTES).isLessThan(GRPC_TRAILER_LIMIT_BYTES);
    }
}
