/** The server: {@link KvServer} assembles a member, and {@link ServerMain} is the command line around it. */
@NullMarked
package dev.pharos.server;

import org.jspecify.annotations.NullMarked;
