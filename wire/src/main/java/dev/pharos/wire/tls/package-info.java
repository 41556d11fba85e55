/**
 * Reading of certificates and keys from PEM files, and reloading of such files when they change.
 */
@NullMarked
package dev.pharos.wire.tls;

import org.jspecify.annotations.NullMarked;
