/**
 * <b>What lives here.</b> A training run of {@code etcdutl}, in which the JVM records the classes for its archive.
 *
 * <p><b>Where it stands.</b> Above the program. The launcher runs it once.
 *
 * <p><b>Thread.</b> The main thread.
 *
 * <p><b>May use.</b> {@code etcdutl}, {@code etcdutl.console}, {@code output}, the database files of {@code kvstore}.
 */
@NullMarked
package dev.pharos.cli.etcdutl.training;

import org.jspecify.annotations.NullMarked;
