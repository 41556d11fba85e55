/** The small HTTP server of the agent and of {@code haproxy-template}. */
@NullMarked
package dev.pharos.runtime.http;

import org.jspecify.annotations.NullMarked;
