/**
 * <b>What lives here.</b> {@code @PharosTest}, for the tests of applications.
 *
 * <p><b>Where it stands.</b> Beside the starter: it only sets properties.
 *
 * <p><b>Thread.</b> No code runs here.
 *
 * <p><b>May use.</b> Spring Boot's test support.
 */
@NullMarked
package dev.pharos.spring.test;

import org.jspecify.annotations.NullMarked;
