/** How tests start a JVM with the options that are shipped. */
@NullMarked
package dev.pharos.testkit.jvm;

import org.jspecify.annotations.NullMarked;
