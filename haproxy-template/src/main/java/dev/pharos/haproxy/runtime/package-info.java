/** Commands to a running HAProxy, reloads, and the verification of both; see {@link RunningHaproxy}. */
@NullMarked
package dev.pharos.haproxy.runtime;

import org.jspecify.annotations.NullMarked;
