/**
 * The tests of {@code codec}: encodings compared with bytes computed by hand, round trips of random values, and
 * decoding of invalid input.
 */
@NullMarked
package dev.pharos.raft.codec;

import org.jspecify.annotations.NullMarked;
