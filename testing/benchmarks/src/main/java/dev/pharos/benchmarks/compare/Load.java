package dev.pharos.benchmarks.compare;

/** A named load. {@code --only} selects loads by this name. */
record Load(String name, Step step) {
    interface Step {
        void run(LoadRun run) throws InterruptedException;
    }
}
