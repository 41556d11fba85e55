/**
 * {@code RegistrySnapshot} has the services with their instances and settings, and plain keys. {@code
 * LiveRegistrySource} reads them, and remembers lost instances across restarts. {@code SettingTypes} says
 * which settings are valid.
 *
 * <p>Threads: snapshots are immutable. A source has one owner thread.
 */
@NullMarked
package dev.pharos.haproxy.registry;

import org.jspecify.annotations.NullMarked;
