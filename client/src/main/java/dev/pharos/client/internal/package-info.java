/** Callback threads, futures, the namespace of keys, and the check for incompatible libraries on the class path. */
@NullMarked
package dev.pharos.client.internal;

import org.jspecify.annotations.NullMarked;
