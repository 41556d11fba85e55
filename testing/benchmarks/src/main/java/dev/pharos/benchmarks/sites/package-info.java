/** Measures a link between two distant sites, beside {@code etcdctl make-mirror}. */
@NullMarked
package dev.pharos.benchmarks.sites;

import org.jspecify.annotations.NullMarked;
