/**
 * The status of haproxy-template: {@code StatusReport} creates JSON, {@code StatusPages} offers it and metrics over
 * HTTP, and {@code GenerationPublisher} copies the generations to the registry.
 */
@NullMarked
package dev.pharos.haproxy.status;

import org.jspecify.annotations.NullMarked;
