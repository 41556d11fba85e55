/**
 * <b>What lives here.</b> {@link dev.pharos.testkit.tls.TestCertificate}, a self-signed certificate for a test.
 *
 * <p><b>Where it stands.</b> Used by the tests of code that speaks TLS.
 *
 * <p><b>Thread.</b> Any.
 *
 * <p><b>May use.</b> The JDK alone.
 */
@NullMarked
package dev.pharos.testkit.tls;

import org.jspecify.annotations.NullMarked;
