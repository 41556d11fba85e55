/**
 * {@code pharos locks} and {@code pharos queues}. A member computes the answers, with the code of the console's page.
 */
@NullMarked
package dev.pharos.cli.pharos.coordination;

import org.jspecify.annotations.NullMarked;
