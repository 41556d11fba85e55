/** etcd's v2 API under {@code /v2/}, for keys, members, statistics and users. {@link V2Api} explains the design. */
@NullMarked
package dev.pharos.server.api.v2;

import org.jspecify.annotations.NullMarked;
