/** Waiting for conditions that no event reports. */
@NullMarked
package dev.pharos.testkit.await;

import org.jspecify.annotations.NullMarked;
