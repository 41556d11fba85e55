/** A process and its surroundings: arguments, signals, exit codes, the log, metrics, certificates and systemd. */
@NullMarked
package dev.pharos.runtime.process;

import org.jspecify.annotations.NullMarked;
