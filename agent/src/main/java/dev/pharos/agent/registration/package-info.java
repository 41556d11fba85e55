/**
 * <b>What lives here.</b> Registration for programs that can't register themselves:
 * {@link dev.pharos.agent.registration.ServiceDefinitionFolder} keeps the services of a folder's files checked and
 * registered.
 *
 * <p><b>Where it stands.</b> Above the discovery client. The HTTP API only writes files into one of these folders.
 *
 * <p><b>Thread.</b> Any; each class is guarded by its monitor. Checks run on the client's callback threads.
 *
 * <p><b>May use.</b> The discovery client, and SnakeYAML.
 */
@NullMarked
package dev.pharos.agent.registration;

import org.jspecify.annotations.NullMarked;
