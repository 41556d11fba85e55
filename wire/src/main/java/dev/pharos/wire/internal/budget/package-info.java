/**
 * The shares that keep one client from harming the others: a {@link Tenant} is who pays, and a
 * {@link FairBudget} is what it pays from. A {@link FairReadHandler} shares the time of an event loop.
 */
@NullMarked
package dev.pharos.wire.internal.budget;

import org.jspecify.annotations.NullMarked;
