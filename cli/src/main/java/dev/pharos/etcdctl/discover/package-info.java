/**
 * <b>What lives here.</b> The program {@code pharos-discover}, which shows and manages the services in a registry.
 *
 * <p><b>Where it stands.</b> On top of its commands. {@code bin/pharos-discover} starts it.
 *
 * <p><b>Thread.</b> The main thread.
 *
 * <p><b>May use.</b> The packages below {@code discover}, {@code completion}, {@code arguments}, {@code output},
 * {@code runtime}, {@code text}.
 */
@NullMarked
package dev.pharos.etcdctl.discover;

import org.jspecify.annotations.NullMarked;
