/**
 * <b>What lives here.</b> Sequential models of the objects that tests check most often: a register
 * ({@link dev.pharos.testkit.linearizability.models.RegisterModel}) and a map
 * ({@link dev.pharos.testkit.linearizability.models.MapModel}). Each input defines the effect of its operation, so the
 * inputs can also simulate the object.
 *
 * <p><b>Where it stands.</b> Above the search, which knows only the interface {@code SequentialModel}.
 *
 * <p><b>Thread.</b> Any. All types are immutable.
 *
 * <p><b>May use.</b> {@code linearizability}, {@code history} and the JDK.
 */
@NullMarked
package dev.pharos.testkit.linearizability.models;

import org.jspecify.annotations.NullMarked;
