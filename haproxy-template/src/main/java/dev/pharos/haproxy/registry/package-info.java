/**
 * <b>What lives here.</b> {@code RegistrySnapshot} has the services with their instances and settings, and plain keys.
 * {@code LiveRegistrySource} reads them, and retains lost instances as {@code RetentionOptions} say.
 * {@code SettingTypes} says which settings are valid.
 *
 * <p><b>Where it stands.</b> Above {@code files}; {@code render} makes configurations from the snapshots.
 *
 * <p><b>Thread.</b> Snapshots are immutable. A source has one owner thread.
 *
 * <p><b>May use.</b> The discovery client and the modules below it, and {@code files} for the state on disk.
 */
@NullMarked
package dev.pharos.haproxy.registry;

import org.jspecify.annotations.NullMarked;
