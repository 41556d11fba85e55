/**
 * Registration for applications that cannot register themselves: {@link ServiceDefinitionDirectory} health-checks and
 * registers the services that the files in a directory define.
 *
 * <p>Threads: any. Checks run on the client's callback threads.
 */
@NullMarked
package dev.pharos.agent.registration;

import org.jspecify.annotations.NullMarked;
