/**
 * The services and their instances as consumers see them: {@link ServiceCatalog} of all services or one, and
 * {@link ServiceView}, which also balances calls.
 *
 * <pre>
 *   registrations --+
 *                   +--&gt; SelfPreservation --&gt; ServiceSnapshot (immutable) --&gt; listeners, load balancers
 *   overrides ------+
 * </pre>
 *
 * <p>Threads: any thread may read, without a lock. Updates are applied one at a time, on callback threads.
 */
@NullMarked
package dev.pharos.discovery.catalog;

import org.jspecify.annotations.NullMarked;
