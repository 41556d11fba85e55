/**
 * Provides {@link DiscoveryAdmin}, with which operators override instances and change the settings of services.
 *
 * <p>Any thread may call its methods. Each call blocks until the registry responds.
 */
@NullMarked
package dev.pharos.discovery.admin;

import org.jspecify.annotations.NullMarked;
