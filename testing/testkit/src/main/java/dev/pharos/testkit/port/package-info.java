/** Ports for the processes of tests. */
@NullMarked
package dev.pharos.testkit.port;

import org.jspecify.annotations.NullMarked;
