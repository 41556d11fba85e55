/**
 * {@link IncompatibleLibraryError}: detects gRPC, Netty and protobuf versions on the class
 * path that don't work together.
 */
@NullMarked
package dev.pharos.client.internal.classpath;

import org.jspecify.annotations.NullMarked;
