/**
 * The in-memory index of all keys, each with the numbers of its newest record and the size of its pair. {@link
 * KeyIndex} explains the design.
 */
@NullMarked
package dev.pharos.kvstore.index;

import org.jspecify.annotations.NullMarked;
