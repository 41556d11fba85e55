/** A training run of {@code etcdutl}, in which the JVM records the classes for its archive. */
@NullMarked
package dev.pharos.cli.etcdutl.training;

import org.jspecify.annotations.NullMarked;
