/** What Consul's and Eureka's API share; see {@link CompatibilityServer}. */
@NullMarked
package dev.pharos.agent.compat;

import org.jspecify.annotations.NullMarked;
