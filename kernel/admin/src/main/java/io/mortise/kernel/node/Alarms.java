// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.plugin.Metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The conditions that an operator must correct while the broker runs. Thread-safe; never blocks.
 */
public final class Alarms {
    public static final int MAX_PER_KIND = 100;

    private record Source(AlarmKind kind, Supplier<Stream<String>> messages) {}

    private final List<Source> sources = new CopyOnWriteArrayList<>();

    /** Adds a source of messages, which must not block. */
    public void add(AlarmKind kind, Supplier<Stream<String>> messages) {
        sources.add(new Source(kind, messages));
    }

    /** Registers a gauge for each kind. */
    public void meter(Metrics metrics) {
        for (AlarmKind kind : AlarmKind.values()) {
            metrics.gauge(
                    "mortise_broker_alarms",
                    "Active alarms of a kind",
                    () -> active(kind).count(),
                    "alarm",
                    kind.label());
        }
    }

    public List<Alarm> active() {
        return Stream.of(AlarmKind.values()).flatMap(this::active).toList();
    }

    private Stream<Alarm> active(AlarmKind kind) {
        return sources.stream()
                .filter(it -> it.kind() == kind)
                .flatMap(it -> it.messages().get())
                .limit(MAX_PER_KIND)
                .map(message -> new Alarm(kind.label(), message));
    }
}
