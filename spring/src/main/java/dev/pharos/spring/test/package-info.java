/** {@code @PharosTest}, for the tests of applications. */
@NullMarked
package dev.pharos.spring.test;

import org.jspecify.annotations.NullMarked;
