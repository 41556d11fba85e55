/**
 * The command {@code pharos agent}: its commands, their options, and {@link NodeAgent}, which assembles it.
 *
 * <p>It accesses the cluster only through the client, so it also works with etcd.
 *
 * <p>Threads: the main thread starts and stops the agent. The threads {@code timer} reread the definitions.
 */
@NullMarked
package dev.pharos.agent;

import org.jspecify.annotations.NullMarked;
