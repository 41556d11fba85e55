/**
 * The health indicator and the endpoint {@code pharos}.
 */
@NullMarked
package dev.pharos.spring.actuator;

import org.jspecify.annotations.NullMarked;
