/** Callback threads, futures, and the namespace of keys. */
@NullMarked
package dev.pharos.client.internal;

import org.jspecify.annotations.NullMarked;
