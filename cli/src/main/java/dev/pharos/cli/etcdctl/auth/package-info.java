/** Commands for authentication, users, roles and permissions. */
@NullMarked
package dev.pharos.cli.etcdctl.auth;

import org.jspecify.annotations.NullMarked;
