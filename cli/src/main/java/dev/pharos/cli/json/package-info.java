/**
 * <b>What lives here.</b> JSON in the format of Go's encoder: {@link dev.pharos.cli.json.JsonText} for values,
 * {@link dev.pharos.cli.json.GoMessageJson} for protobuf messages.
 *
 * <p><b>Where it stands.</b> Above {@code text}, below {@code output}.
 *
 * <p><b>Thread.</b> Any, but a writer belongs to one thread.
 *
 * <p><b>May use.</b> {@code text}, protobuf descriptors, {@code wire.text}.
 */
@NullMarked
package dev.pharos.cli.json;

import org.jspecify.annotations.NullMarked;
