/** {@code DiscoveryClient}, the entry point to register and find services. */
@NullMarked
package dev.pharos.discovery;

import org.jspecify.annotations.NullMarked;
