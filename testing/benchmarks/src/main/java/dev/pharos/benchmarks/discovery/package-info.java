/**
 * Measurements of service discovery: how soon clients see that instances register and leave, and what a very large
 * service costs them.
 */
@NullMarked
package dev.pharos.benchmarks.discovery;

import org.jspecify.annotations.NullMarked;
