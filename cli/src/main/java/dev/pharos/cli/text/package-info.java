/**
 * <b>What lives here.</b> Bytes, quoted strings, numbers and durations in the notation of Go and etcd.
 *
 * <p><b>Where it stands.</b> At the bottom. All packages above hold bytes in the form of
 * {@link dev.pharos.cli.text.ByteText}.
 *
 * <p><b>Thread.</b> Any; there is no mutable state but in {@link dev.pharos.cli.text.Utf8Decoder}.
 *
 * <p><b>May use.</b> The JDK, byte strings of protobuf, {@code wire.text}.
 */
@NullMarked
package dev.pharos.cli.text;

import org.jspecify.annotations.NullMarked;
