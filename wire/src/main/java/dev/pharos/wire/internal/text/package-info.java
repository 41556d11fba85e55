/**
 * Quoted text, durations and JSON strings in the notation of Go programs. Tools compare etcd's messages, logs and
 * output, so they must match exactly.
 */
@NullMarked
package dev.pharos.wire.internal.text;

import org.jspecify.annotations.NullMarked;
