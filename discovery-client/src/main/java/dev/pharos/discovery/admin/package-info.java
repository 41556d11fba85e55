/**
 * {@link DiscoveryAdmin}: overrides of instances and settings of services, for operators.
 *
 * <p>Threads: any; each call blocks until the registry answers.
 */
@NullMarked
package dev.pharos.discovery.admin;

import org.jspecify.annotations.NullMarked;
