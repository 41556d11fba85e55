/**
 * The commands of {@code pharos services} that read and change the registry, one class each, and {@link
 * dev.pharos.cli.services.ServicesContext}, which they share.
 */
@NullMarked
package dev.pharos.cli.services;

import org.jspecify.annotations.NullMarked;
