/**
 * <b>What lives here.</b> The auto-configuration of the Spring Boot starter.
 *
 * <p><b>Where it stands.</b> At the top: it creates the beans of all other packages.
 *
 * <p><b>Thread.</b> The thread that starts the application.
 *
 * <p><b>May use.</b> All packages of the starter.
 */
@NullMarked
package dev.pharos.spring;

import org.jspecify.annotations.NullMarked;
