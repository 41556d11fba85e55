/**
 * The commands {@code lock} and {@code elect}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.lock;

import org.jspecify.annotations.NullMarked;
