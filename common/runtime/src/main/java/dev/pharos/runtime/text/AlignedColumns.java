package dev.pharos.runtime.text;

import java.util.ArrayList;
import java.util.List;

/** Formats rows as aligned columns without borders, which scripts can split at blanks. */
public final class AlignedColumns {
    private static final String SEPARATOR = "  ";

    private final List<List<String>> rows = new ArrayList<>();
    private final String indent;

    private AlignedColumns(String indent) {
        this.indent = indent;
    }

    public static AlignedColumns withHead(String... head) {
        return new AlignedColumns("").row(head);
    }

    /** Indented columns without a head. */
    public static AlignedColumns indented() {
        return new AlignedColumns(SEPARATOR);
    }

    /** Adds a row. Empty cells become a dash, so that the number of columns is constant. */
    public AlignedColumns row(String... cells) {
        List<String> row = new ArrayList<>();
        for (String cell : cells) {
            row.add(cell.isEmpty() ? "-" : TerminalText.line(cell));
        }
        rows.add(row);
        return this;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder(indent);
            for (int i = 0; i < row.size(); i++) {
                line.append(row.get(i));
                line.append(" ".repeat(width(i) - width(row.get(i)))).append(SEPARATOR);
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    private int width(int column) {
        return rows.stream().mapToInt(row -> width(row.get(column))).max().orElse(0);
    }

    private static int width(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
