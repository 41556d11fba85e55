/** A way to run the tests of one module through a proxy from another one. */
@NullMarked
package dev.pharos.testkit.proxy;

import org.jspecify.annotations.NullMarked;
