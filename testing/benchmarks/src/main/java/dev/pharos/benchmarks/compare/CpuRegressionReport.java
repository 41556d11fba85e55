package dev.pharos.benchmarks.compare;

import java.util.List;
import java.util.stream.Stream;

/**
 * Compares the processor time per request of two builds that ran at the same time. Throughput and latency are left out,
 * because the builds competed for the machine.
 */
final class CpuRegressionReport {
    /** Smaller differences occur between two servers of the same build. */
    private static final double TOLERATED_RATIO = 1.15;

    private final Results baseline;
    private final Results pharos;
    private final Results ratios;
    private final List<Row> rows;

    CpuRegressionReport(Results baseline, Results pharos) {
        this.baseline = baseline;
        this.pharos = pharos;
        this.ratios = pharos.dividedBy(baseline);
        this.rows = Stream.of(Row.values())
                .filter(row -> row.unit.startsWith("us CPU")
                        && !(Double.isNaN(baseline.median(row)) && Double.isNaN(pharos.median(row))))
                .toList();
    }

    String markdown() {
        StringBuilder text = new StringBuilder("| load | unit | baseline | Pharos | ratio |\n|---|---|---|---|---|\n");
        for (Row row : rows) {
            text.append("| %s | %s | %s | %s | %s |\n"
                    .formatted(
                            row.title,
                            row.unit,
                            Report.cell(baseline, row),
                            Report.cell(pharos, row),
                            Report.cell(ratios, row)));
        }
        return text + "\n" + problems();
    }

    /** Returns a line for each reason why the comparison has failed, or an empty string if it has passed. */
    String problems() {
        StringBuilder text = new StringBuilder();
        Report.failures(text, "baseline", baseline);
        Report.failures(text, "Pharos", pharos);
        if (!text.isEmpty()) {
            // After a failure, the servers are no longer in step or equally warm.
            return text.toString();
        }
        if (rows.isEmpty()) {
            text.append("- **Nothing was compared:** no load measured the processor time\n");
        }
        for (Row row : rows) {
            if (Double.isNaN(ratios.median(row)) || ratios.min(row) == 0) {
                text.append("- **Not compared:** " + row.title + " was not measured in every round\n");
            } else if (ratios.median(row) > TOLERATED_RATIO) {
                text.append("- **Regression:** " + row.title + " needs " + Report.number(ratios.median(row))
                        + " times the processor time\n");
            }
        }
        return text.toString();
    }
}
