/** A lock provider for ShedLock, which keeps a scheduled job from running on several instances at once. */
@NullMarked
package dev.pharos.shedlock;

import org.jspecify.annotations.NullMarked;
