/** The health indicator and the endpoint {@code pharos}. */
@NullMarked
package dev.pharos.spring.internal.actuator;

import org.jspecify.annotations.NullMarked;
