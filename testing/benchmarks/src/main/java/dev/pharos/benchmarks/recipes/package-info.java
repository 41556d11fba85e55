/** Compares the recipes and service discovery with those of ZooKeeper and Curator. */
@NullMarked
package dev.pharos.benchmarks.recipes;

import org.jspecify.annotations.NullMarked;
