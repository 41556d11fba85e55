/**
 * Two services and a client that find each other by name: {@code shop} serves HTTP and calls {@code stock} over gRPC.
 *
 * <pre>
 *   ShopClient --HTTP, "shop"--&gt; ShopServer --gRPC, "stock"--&gt; StockServer
 * </pre>
 *
 * <p>Threads: the servers have their own threads; the client has one.
 */
@NullMarked
package dev.pharos.samples.shop;

import org.jspecify.annotations.NullMarked;
