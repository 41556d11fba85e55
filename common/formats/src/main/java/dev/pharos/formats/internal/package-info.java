/** The keys and values of queues, quotas and the acknowledgements of drains, which both clients and members read. */
@NullMarked
package dev.pharos.formats.internal;

import org.jspecify.annotations.NullMarked;
