// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Writes metrics in the Prometheus text format, version 0.0.4. */
final class Exposition {
    private final StringBuilder out = new StringBuilder(16 * 1024);
    private final Set<String> begun = new HashSet<>();

    /** The Prometheus metric types. */
    enum Type {
        /** A value that only increases. Its name ends in {@code _total}. */
        COUNTER,
        GAUGE,
        HISTOGRAM,
        /** A metric whose information is in its labels. */
        UNTYPED
    }

    /**
     * Begins a metric, whose samples must follow.
     *
     * @return false if the metric was already written
     */
    boolean begin(String name, Type type, String help) {
        if (!begun.add(name)) {
            return false;
        }
        out.append("# HELP ").append(name).append(' ').append(help).append('\n');
        out.append("# TYPE ").append(name).append(' ');
        out.append(type.name().toLowerCase(Locale.ROOT)).append('\n');
        return true;
    }

    /**
     * Writes one sample.
     *
     * @param labels alternating names and values
     */
    void sample(String name, List<String> labels, long value) {
        name(name, labels);
        out.append(value).append('\n');
    }

    /** Writes one sample with a floating-point value. */
    void sample(String name, List<String> labels, double value) {
        if (value == Math.rint(value) && Math.abs(value) < 1e15) {
            sample(name, labels, (long) value);
        } else {
            name(name, labels);
            out.append(value).append('\n');
        }
    }

    private void name(String name, List<String> labels) {
        out.append(name);
        for (int i = 0; i < labels.size(); i += 2) {
            out.append(i == 0 ? '{' : ',').append(labels.get(i)).append("=\"");
            escape(labels.get(i + 1));
            out.append('"');
        }
        if (!labels.isEmpty()) {
            out.append('}');
        }
        out.append(' ');
    }

    private void escape(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\\' -> out.append("\\\\");
                case '"' -> out.append("\\\"");
                case '\n' -> out.append("\\n");
                default -> out.append(c);
            }
        }
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
