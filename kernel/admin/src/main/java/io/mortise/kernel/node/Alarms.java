// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.plugin.Metrics;

import java.util.Comparator;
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

    private final List<AlarmKind> kinds;
    private final List<Source> sources = new CopyOnWriteArrayList<>();

    /** Creates the registry for the kinds of the kernel and of the given services. */
    public Alarms(NodeServices services) {
        this.kinds =
                Stream.concat(
                                AlarmKind.OF_KERNEL.stream(),
                                services.all().stream().flatMap(it -> it.alarmKinds().stream()))
                        .sorted(Comparator.comparingInt(AlarmKind::order))
                        .toList();
    }

    /** Adds a source of messages, which must not block. */
    public void add(AlarmKind kind, Supplier<Stream<String>> messages) {
        if (!kinds.contains(kind)) {
            throw new IllegalArgumentException("no service declares the alarm " + kind.label());
        }
        sources.add(new Source(kind, messages));
    }

    /** Registers a gauge for each kind. */
    public void meter(Metrics metrics) {
        for (AlarmKind kind : kinds) {
            metrics.gauge(
                    "mortise_broker_alarms",
                    "Active alarms of a kind",
                    () -> active(kind).count(),
                    "alarm",
                    kind.label());
        }
    }

    public List<Alarm> active() {
        return kinds.stream().flatMap(this::active).toList();
    }

    private Stream<Alarm> active(AlarmKind kind) {
        return sources.stream()
                .filter(it -> it.kind().equals(kind))
                .flatMap(it -> it.messages().get())
                .limit(MAX_PER_KIND)
                .map(message -> new Alarm(kind.label(), message));
    }

    /** Replaces the messages of a report's alarms by their public summaries. */
    public Health publicHealth(Health health) {
        List<Alarm> alarms = health.alarms().stream().map(this::summarize).distinct().toList();
        return new Health(
                health.live(),
                health.ready(),
                health.waitingFor(),
                alarms.stream().map(Alarm::message).toList(),
                alarms,
                health.failedPlugins());
    }

    private Alarm summarize(Alarm alarm) {
        String summary =
                kinds.stream()
                        .filter(it -> it.label().equals(alarm.name()))
                        .findFirst()
                        .orElseThrow()
                        .publicSummary();
        return summary == null
                ? alarm
                : new Alarm(alarm.name(), summary + ". 'mortise status' shows the details");
    }
}
