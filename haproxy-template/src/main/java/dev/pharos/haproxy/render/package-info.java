/**
 * {@code TemplateRenderer} renders configuration files from templates and a {@code RegistrySnapshot}. {@code
 * InputFilter} checks everything that they get from the registry. {@code TemplateExtension} has the functions for
 * templates. The built-in templates are resources.
 */
@NullMarked
package dev.pharos.haproxy.render;

import org.jspecify.annotations.NullMarked;
