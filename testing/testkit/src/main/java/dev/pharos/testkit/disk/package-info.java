/** File systems and directories for tests. */
@NullMarked
package dev.pharos.testkit.disk;

import org.jspecify.annotations.NullMarked;
