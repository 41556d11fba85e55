/**
 * <b>What lives here.</b> The health indicator and the endpoint {@code pharos}.
 *
 * <p><b>Where it stands.</b> Above the features, whose state it shows.
 *
 * <p><b>Thread.</b> Called on the threads of web requests.
 *
 * <p><b>May use.</b> {@code config}, {@code coordination}, {@code registration}.
 */
@NullMarked
package dev.pharos.spring.actuator;

import org.jspecify.annotations.NullMarked;
