/**
 * Bytes, quoted strings, numbers and durations in the notation of Go and etcd.
 *
 * <p>All packages above hold bytes in the form of {@link dev.pharos.cli.text.ByteText}.
 *
 * <p>Threads: any; there is no mutable state but in {@link dev.pharos.cli.text.Utf8Decoder}.
 */
@NullMarked
package dev.pharos.cli.text;

import org.jspecify.annotations.NullMarked;
