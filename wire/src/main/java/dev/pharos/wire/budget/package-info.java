/**
 * The shares that keep one client from harming the others: a {@link dev.pharos.wire.budget.Tenant} is who pays, and a
 * {@link dev.pharos.wire.budget.FairBudget} is what it pays from.
 */
@NullMarked
package dev.pharos.wire.budget;

import org.jspecify.annotations.NullMarked;
