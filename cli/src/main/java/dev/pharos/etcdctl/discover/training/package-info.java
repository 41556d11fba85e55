/**
 * <b>What lives here.</b> A training run of {@code pharos-discover}, in which the JVM records the classes for its
 * archive.
 *
 * <p><b>Where it stands.</b> Above the program. The launcher runs it once.
 *
 * <p><b>Thread.</b> The main thread, and one of the stub server.
 *
 * <p><b>May use.</b> {@code discover}, {@code runtime}, {@code training}, {@code wire}.
 */
@NullMarked
package dev.pharos.etcdctl.discover.training;

import org.jspecify.annotations.NullMarked;
