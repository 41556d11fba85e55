/** Links, which copy the exported services and the configuration of another site; see {@link ImportLink}. */
@NullMarked
package dev.pharos.agent.sites;

import org.jspecify.annotations.NullMarked;
