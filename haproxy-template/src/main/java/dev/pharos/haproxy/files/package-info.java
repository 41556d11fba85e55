/**
 * Validation, atomic replacement and history of files. {@code ConfigValidator} runs a check before a file is used,
 * {@code AtomicFileWriter} replaces files, {@code GenerationStore} keeps the last versions for a rollback.
 *
 * <p>Threads: one at a time; the lock of the {@code StateDirectory} excludes other processes.
 */
@NullMarked
package dev.pharos.haproxy.files;

import org.jspecify.annotations.NullMarked;
