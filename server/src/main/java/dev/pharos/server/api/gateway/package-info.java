/** etcd's JSON gateway under {@code /v3/}. {@link JsonGateway} explains the design. */
@NullMarked
package dev.pharos.server.api.gateway;

import org.jspecify.annotations.NullMarked;
