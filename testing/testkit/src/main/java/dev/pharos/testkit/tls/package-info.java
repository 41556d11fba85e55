/** {@link TestCertificate}, a self-signed certificate for a test. */
@NullMarked
package dev.pharos.testkit.tls;

import org.jspecify.annotations.NullMarked;
