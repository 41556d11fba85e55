/**
 * The keys and documents of shared configuration, for its readers, for {@code pharos config} and for the console. The
 * package contains only values and pure functions; docs/internals/adr/0038-configuration-stays-in-plain-keys.md has the
 * design.
 */
@NullMarked
package dev.pharos.formats.internal.config;

import org.jspecify.annotations.NullMarked;
