/** Decides whether a test runs on this machine, and in which form. See {@code docs/internals/testing.md}. */
@NullMarked
package dev.pharos.testkit.selection;

import org.jspecify.annotations.NullMarked;
