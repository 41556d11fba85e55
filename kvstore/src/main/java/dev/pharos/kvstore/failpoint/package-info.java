/** Named places in the code where a test can stop, delay or fail the server. */
@NullMarked
package dev.pharos.kvstore.failpoint;

import org.jspecify.annotations.NullMarked;
