/** Provides {@code DiscoveryClient}, the entry point for registering and finding services. */
@NullMarked
package dev.pharos.discovery;

import org.jspecify.annotations.NullMarked;
