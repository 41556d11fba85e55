/**
 * The exceptions of proposals and reads. There is one type for each way in which the caller may react.
 *
 * <p>The futures of {@code node} fail with these exceptions, and users of the library handle them.
 */
@NullMarked
package dev.pharos.raft.error;

import org.jspecify.annotations.NullMarked;
