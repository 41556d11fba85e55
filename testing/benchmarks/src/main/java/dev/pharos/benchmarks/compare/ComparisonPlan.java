package dev.pharos.benchmarks.compare;

import java.util.List;
import java.util.function.Consumer;

/** What runs against each server, and a consumer for progress messages. */
record ComparisonPlan(Scale scale, List<Load> loads, Consumer<String> progress) {}
