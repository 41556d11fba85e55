/**
 * <b>What lives here.</b> How tests start a JVM with the options that are shipped.
 *
 * <p><b>Where it stands.</b> Below the tests that start our programs as processes.
 *
 * <p><b>Thread.</b> Any.
 *
 * <p><b>May use.</b> Nothing.
 */
@NullMarked
package dev.pharos.testkit.jvm;

import org.jspecify.annotations.NullMarked;
