/**
 * The architecture rules that every module follows: {@link PackageMap} lists the packages of a module and what each may
 * use, and {@link ArchitectureRules} checks this and the other rules in class files and sources.
 *
 * <p>Used by the architecture test of each module. It uses no other package of Pharos.
 *
 * <p>Threads: the thread of the test. All types are immutable.
 */
@NullMarked
package dev.pharos.testkit.architecture;

import org.jspecify.annotations.NullMarked;
