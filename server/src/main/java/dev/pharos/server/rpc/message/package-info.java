/**
 * Responses that aren't built as protobuf objects. They consist of pairs and events that were encoded when they were
 * applied, and know their size before the first byte is written.
 *
 * <p>Threads: a response belongs to the call that sends it.
 */
@NullMarked
package dev.pharos.server.rpc.message;

import org.jspecify.annotations.NullMarked;
