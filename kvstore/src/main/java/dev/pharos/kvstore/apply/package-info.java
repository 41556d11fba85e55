/**
 * The execution of log entries, with the same result on every member. {@link KvStateMachine} explains the design.
 * Read-only transactions need no entry, and run on any thread.
 */
@NullMarked
package dev.pharos.kvstore.apply;

import org.jspecify.annotations.NullMarked;
