/**
 * The data of services: instances, operators' overrides and settings, with their keys and JSON values in the registry.
 */
@NullMarked
package dev.pharos.discovery.model;

import org.jspecify.annotations.NullMarked;
