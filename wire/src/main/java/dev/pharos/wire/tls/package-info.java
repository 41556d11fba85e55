/**
 * <b>What lives here.</b> Reading of certificates and keys from PEM files, and reloading of such files when they
 * change.
 *
 * <p><b>Where it stands.</b> At the bottom. The client and the server read their secrets with it.
 *
 * <p><b>Thread.</b> Thread-safe. Reading a file blocks.
 *
 * <p><b>May use.</b> The JDK.
 */
@NullMarked
package dev.pharos.wire.tls;

import org.jspecify.annotations.NullMarked;
