/**
 * One small application for each feature, to run and to copy from. The code in the documentation is taken from here.
 */
@NullMarked
package dev.pharos.samples;

import org.jspecify.annotations.NullMarked;
