/** The auto-configuration of the Spring Boot starter. */
@NullMarked
package dev.pharos.spring;

import org.jspecify.annotations.NullMarked;
