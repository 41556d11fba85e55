/**
 * <b>What lives here.</b> The architecture rules that every module follows:
 * {@link dev.pharos.testkit.architecture.PackageMap} lists the packages of a module and what each may use, and
 * {@link dev.pharos.testkit.architecture.ArchitectureRules} checks this and the other rules in class files and sources.
 *
 * <p><b>Where it stands.</b> Used by the architecture test of each module. It uses no other package of Pharos.
 *
 * <p><b>Thread.</b> The thread of the test. All types are immutable.
 *
 * <p><b>May use.</b> {@code java.lang}, {@code java.util}, {@code java.io} and {@code java.nio} for sources, ArchUnit
 * for class files.
 */
@NullMarked
package dev.pharos.testkit.architecture;

import org.jspecify.annotations.NullMarked;
