/**
 * <b>What lives here.</b> The shares that keep one client from harming the others: a
 * {@link dev.pharos.wire.budget.Tenant} is who pays, and a {@link dev.pharos.wire.budget.FairBudget} is what it pays
 * from.
 *
 * <p><b>Where it stands.</b> At the bottom. The store, the server and the agent share it.
 *
 * <p><b>Thread.</b> Any.
 *
 * <p><b>May use.</b> {@code error}, {@code retry}, gRPC's API and protobuf.
 */
@NullMarked
package dev.pharos.wire.budget;

import org.jspecify.annotations.NullMarked;
