// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** A text table with a header, whose columns are as wide as their content. */
final class Table {
    private final List<String[]> rows = new ArrayList<>();
    private final int[] widths;

    Table(String... header) {
        rows.add(header);
        widths = new int[header.length];
    }

    void row(Object... cells) {
        String[] texts = new String[cells.length];
        for (int i = 0; i < cells.length; i++) {
            texts[i] = Printable.line(String.valueOf(cells[i]));
        }
        rows.add(texts);
    }

    /** Prints the rows added since the last call. The header is printed only by the first call. */
    void print(PrintWriter out) {
        for (String[] row : rows) {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        for (String[] row : rows) {
            out.println(line(row, widths));
        }
        rows.clear();
    }

    private static String line(String[] row, int[] widths) {
        var line = new StringBuilder();
        for (int i = 0; i < row.length; i++) {
            line.append(row[i]).repeat(' ', widths[i] - row[i].length() + 2);
        }
        return line.toString().stripTrailing();
    }
}
