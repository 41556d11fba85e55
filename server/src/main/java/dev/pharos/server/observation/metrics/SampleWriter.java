package dev.pharos.server.observation.metrics;

/**
 * Writes the samples of one instrument. Used by one scrape.
 *
 * @param labels in the form {@code a="x",b="y"}, with escaped values
 */
record SampleWriter(StringBuilder out, String name, String labels) {

    void sample(double value) {
        line("", value);
    }

    /** Writes a value. Beyond 2^53 the last digits are lost, as in every reader of this format. */
    void sample(long value) {
        line("", (double) value);
    }

    void bucket(String bound, long count) {
        out.append(name).append("_bucket{").append(labels);
        if (!labels.isEmpty()) {
            out.append(',');
        }
        out.append("le=\"").append(bound).append("\"} ");
        GoFloatFormat.append(out, (double) count);
        out.append('\n');
    }

    void sumAndCount(double sum, long count) {
        line("_sum", sum);
        line("_count", (double) count);
    }

    private void line(String suffix, double value) {
        out.append(name).append(suffix);
        if (!labels.isEmpty()) {
            out.append('{').append(labels).append('}');
        }
        out.append(' ');
        GoFloatFormat.append(out, value);
        out.append('\n');
    }
}
