/**
 * The commands of {@code etcdutl}, one class each. {@link dev.pharos.cli.etcdutl.command.EtcdutlCommands} lists them,
 * {@link dev.pharos.cli.etcdutl.command.EtcdutlHelp} has their help pages.
 */
@NullMarked
package dev.pharos.cli.etcdutl.command;

import org.jspecify.annotations.NullMarked;
