/** The language of etcd's gofail, and its HTTP endpoint, with which tests control the failpoints of a server. */
@NullMarked
package dev.pharos.failpoints;

import org.jspecify.annotations.NullMarked;
