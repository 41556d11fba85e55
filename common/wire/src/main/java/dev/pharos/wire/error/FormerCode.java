package dev.pharos.wire.error;

import dev.pharos.wire.Internal;
import io.grpc.Status;

/**
 * The gRPC code that older servers send for an error, and the last release line that does, such as {@code 3.5}.
 *
 * @hidden
 */
@Internal
public record FormerCode(Status.Code code, String lastRelease) {}
