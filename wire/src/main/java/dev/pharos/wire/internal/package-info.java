/** Small things that several modules need: delays between retries, durable files, and other forms of errors. */
@NullMarked
package dev.pharos.wire.internal;

import org.jspecify.annotations.NullMarked;
