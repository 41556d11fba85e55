/**
 * The stateless checks of requests, and the conversion of range requests into queries.
 *
 * <p>Checks that depend on the state (whether a lease or revision exists) run when a request is applied.
 */
@NullMarked
package dev.pharos.kvstore.validation;

import org.jspecify.annotations.NullMarked;
