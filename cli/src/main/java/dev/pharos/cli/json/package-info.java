/**
 * JSON in the format of Go's encoder: {@link dev.pharos.cli.json.JsonText} for values, {@link
 * dev.pharos.cli.json.GoMessageJson} for protobuf messages.
 *
 * <p>Threads: any, but a writer belongs to one thread.
 */
@NullMarked
package dev.pharos.cli.json;

import org.jspecify.annotations.NullMarked;
