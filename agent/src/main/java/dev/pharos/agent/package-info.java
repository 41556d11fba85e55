/**
 * <b>What lives here.</b> The program {@code pharos agent}: its commands, their options, and {@link
 * dev.pharos.agent.NodeAgent}, which assembles it.
 *
 * <p><b>Where it stands.</b> On top. It knows the cluster only through the client, so it also works with etcd.
 *
 * <p><b>Thread.</b> The main thread starts and stops the agent. The threads {@code timer} reread the definitions and
 * confirm the copies.
 *
 * <p><b>May use.</b> All other packages of the module, and picocli.
 */
@NullMarked
package dev.pharos.agent;

import org.jspecify.annotations.NullMarked;
