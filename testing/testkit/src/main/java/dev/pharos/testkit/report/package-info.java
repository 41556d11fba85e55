/** What a run of the tests says at its end: where the time went, and what was skipped. */
@NullMarked
package dev.pharos.testkit.report;

import org.jspecify.annotations.NullMarked;
