/**
 * Everything that differs between Linux, macOS and Windows: private files, directory syncs, processes, signals and the
 * sockets of a process. An architecture rule keeps such code out of all other packages (ADR 56).
 */
@NullMarked
package dev.pharos.wire.internal.platform;

import org.jspecify.annotations.NullMarked;
