/** Reading of certificates and keys from PEM files, and reloading of such files when they change. */
@NullMarked
package dev.pharos.wire.internal.tls;

import org.jspecify.annotations.NullMarked;
