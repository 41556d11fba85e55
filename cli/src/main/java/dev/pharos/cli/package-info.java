/**
 * The command {@code pharos}, as far as it starts neither a member nor an agent. The subpackages have its commands, and
 * those of etcd's tools.
 */
@NullMarked
package dev.pharos.cli;

import org.jspecify.annotations.NullMarked;
