/** Text for terminals and JSON, including the notations of Go programs that etcd's tools use. */
@NullMarked
package dev.pharos.runtime.text;

import org.jspecify.annotations.NullMarked;
