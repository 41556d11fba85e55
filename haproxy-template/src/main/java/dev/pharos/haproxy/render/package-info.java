/**
 * <b>What lives here.</b> {@code TemplateRenderer} renders configuration files from templates and a
 * {@code RegistrySnapshot}. {@code InputFilter} checks everything that they get from the registry.
 * {@code TemplateExtension} has the functions for templates. The built-in templates are resources.
 *
 * <p><b>Where it stands.</b> Above {@code registry}, {@code config} and {@code files}. The same inputs have the same
 * result.
 *
 * <p><b>Thread.</b> One at a time.
 *
 * <p><b>May use.</b> {@code config}, {@code files}, {@code registry}, Pebble, Gson. No other package uses Pebble.
 */
@NullMarked
package dev.pharos.haproxy.render;

import org.jspecify.annotations.NullMarked;
