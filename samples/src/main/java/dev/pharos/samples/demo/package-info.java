/**
 * The demo {@code pharos demo}, which shows that clients notice no failure when members of the registry and instances
 * of services die. {@code Demo} starts Pharos members, the instances of two services and a client. {@code Scenario}
 * kills and replaces them, and {@code StatusPage} shows their state.
 *
 * <p>Threads: {@code main} runs the scenario, and another thread draws the page. Both may call all parts.
 */
@NullMarked
package dev.pharos.samples.demo;

import org.jspecify.annotations.NullMarked;
