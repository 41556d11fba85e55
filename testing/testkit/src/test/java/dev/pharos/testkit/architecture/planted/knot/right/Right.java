package dev.pharos.testkit.architecture.planted.knot.right;

import dev.pharos.testkit.architecture.planted.knot.left.Left;
import java.util.List;

/** The other half of the package cycle. */
public record Right(List<Left> others) {}
