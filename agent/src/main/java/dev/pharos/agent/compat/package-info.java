/**
 * What Consul's and Eureka's API share: the listener, the users, the guarded view, and the cache of answers.
 *
 * <p>Requests and all state belong to one event loop. Answers are rendered from immutable values on a second thread,
 * where users take turns, or addresses in a cluster without users.
 */
@NullMarked
package dev.pharos.agent.compat;

import org.jspecify.annotations.NullMarked;
