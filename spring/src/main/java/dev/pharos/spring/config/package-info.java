/**
 * <b>What lives here.</b> {@code spring.config.import=pharos:}, and the refresh of the application when its keys
 * change.
 *
 * <p><b>Where it stands.</b> Between Spring Boot's config data API and a prefix cache.
 *
 * <p><b>Thread.</b> Imports run on the thread that starts or refreshes the application. Refreshes have a thread of
 * their own.
 *
 * <p><b>May use.</b> {@code connection}.
 */
@NullMarked
package dev.pharos.spring.config;

import org.jspecify.annotations.NullMarked;
