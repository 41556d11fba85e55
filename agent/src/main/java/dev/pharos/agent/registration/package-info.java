/**
 * Registration for programs that can't register themselves: {@link ServiceDefinitionDirectory} keeps the services of a
 * folder's files checked and registered.
 *
 * <p>Threads: any. Checks run on the client's callback threads.
 */
@NullMarked
package dev.pharos.agent.registration;

import org.jspecify.annotations.NullMarked;
