/** The main class of {@code haproxy-template}, which keeps HAProxy in line with the registry. */
@NullMarked
package dev.pharos.haproxy;

import org.jspecify.annotations.NullMarked;
