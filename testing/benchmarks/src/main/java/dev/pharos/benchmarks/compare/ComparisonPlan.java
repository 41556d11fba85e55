package dev.pharos.benchmarks.compare;

import java.util.List;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;

/**
 * What runs against each server, and a consumer for progress messages.
 *
 * @param barrier keeps the loads in step; has one party for each server that runs at the same time
 */
record ComparisonPlan(Scale scale, List<Load> loads, Phaser barrier, Consumer<String> progress) {}
