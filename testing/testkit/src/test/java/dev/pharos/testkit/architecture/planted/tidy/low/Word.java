package dev.pharos.testkit.architecture.planted.tidy.low;

/** Breaks no rule. */
public record Word(String text) {
    public int[] marks() {
        return text.codePoints().toArray();
    }
}
