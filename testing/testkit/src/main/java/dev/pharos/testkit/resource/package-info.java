/** Cleaning up after tests. */
@NullMarked
package dev.pharos.testkit.resource;

import org.jspecify.annotations.NullMarked;
