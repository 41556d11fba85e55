/** Control of the processes that tests start. */
@NullMarked
package dev.pharos.testkit.process;

import org.jspecify.annotations.NullMarked;
