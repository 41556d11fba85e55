/** The tests of {@code bbolt}. */
@NullMarked
package dev.pharos.kvstore.bbolt;

import org.jspecify.annotations.NullMarked;
