/**
 * Sequential models of the objects that tests check most often: a register ({@link RegisterModel}) and a map
 * ({@link MapModel}). Each input defines the effect of its operation, so the inputs can also simulate the object.
 */
@NullMarked
package dev.pharos.testkit.linearizability.models;

import org.jspecify.annotations.NullMarked;
