/**
 * <b>What lives here.</b> A way to run the tests of one module through a proxy from another one.
 *
 * <p><b>Where it stands.</b> Alone; test fixtures use it.
 *
 * <p><b>Thread.</b> That of the test.
 *
 * <p><b>May use.</b> The JDK.
 */
@NullMarked
package dev.pharos.testkit.proxy;

import org.jspecify.annotations.NullMarked;
