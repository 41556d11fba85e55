/** Access to the registry, and the acknowledgements of followers. */
@NullMarked
package dev.pharos.discovery.internal;

import org.jspecify.annotations.NullMarked;
