/**
 * <b>What lives here.</b> Locks by name, and the annotations that guard methods with a lock or a leadership.
 *
 * <p><b>Where it stands.</b> Between Spring's proxies and the recipes.
 *
 * <p><b>Thread.</b> Thread-safe. A guarded method runs on the thread of its caller.
 *
 * <p><b>May use.</b> The recipes.
 */
@NullMarked
package dev.pharos.spring.coordination;

import org.jspecify.annotations.NullMarked;
