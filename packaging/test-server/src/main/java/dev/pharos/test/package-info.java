/**
 * Real Pharos servers for the tests of an application: {@link LocalCluster}, its JUnit extension, and an annotation for
 * Spring Boot. The servers run in the JVM of the test, in a class loader of their own.
 */
@NullMarked
package dev.pharos.test;

import org.jspecify.annotations.NullMarked;
