/**
 * The value types of the store: key-value pair, event, range query and result, and the exception for rejected requests.
 */
@NullMarked
package dev.pharos.kvstore.model;

import org.jspecify.annotations.NullMarked;
