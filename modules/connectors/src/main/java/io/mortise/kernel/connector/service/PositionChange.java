// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One request to move or reset a connector's positions, or to preview that. The loss counts the
 * records that a sink skips. A confirmation is refused if a position differs from that of the
 * preview. Blocks; not thread-safe.
 */
final class PositionChange {
    private static final Pattern PARTITION = Pattern.compile("(.+)-([0-9]{1,9})");

    /** The largest extent that a bound can have. */
    private static final long MAX_OFFSET = 999_999_999_999_999_999L;

    private final ConnectorRuntime connectors;
    private final Topics topics;
    private final ConnectorDefinition connector;
    private final Guard guard;
    private final ToLongFunction<String> limits;

    /** The positions to write; null means the start. */
    private final Map<String, @Nullable String> targets = new TreeMap<>();

    private Loss loss = Loss.NONE;

    PositionChange(
            ConnectorRuntime connectors,
            Topics topics,
            ConnectorDefinition connector,
            Guard guard) {
        this.connectors = connectors;
        this.topics = topics;
        this.connector = connector;
        this.guard = guard;
        this.limits = guard.limits();
    }

    /** Changes the given positions, and returns the answer. */
    Object move(Map<String, @Nullable String> wanted) {
        targets.putAll(wanted);
        return run(_ -> {}, () -> connectors.moveTo(connector.name(), targets));
    }

    /** Moves all positions to the start, and returns the answer. */
    Object reset() {
        return run(
                current -> current.keySet().forEach(it -> targets.put(it, null)),
                () -> connectors.reset(connector.name()));
    }

    private Object run(Consumer<Map<String, String>> addTargets, Runnable write) {
        if (guard.isPreview()) {
            findLoss(addTargets);
        } else {
            connectors.withFixedPositions(
                    connector.name(),
                    () -> {
                        findLoss(addTargets);
                        guard.admit(loss);
                        write.run();
                    });
        }
        return guard.answer(Map.of("positions", connectors.positions(connector.name())), loss);
    }

    private void findLoss(Consumer<Map<String, String>> addTargets) {
        Map<String, String> current;
        try {
            current = connectors.positions(connector.name());
        } catch (RefusedException unreadable) {
            if (guard.isPreview() || guard.isConfirmation()) {
                throw unreadable;
            }
            // Setting the positions is the remedy for some that cannot be read.
            loss = Loss.finding("the loss is unknown: " + unreadable.getMessage());
            return;
        }
        addTargets.accept(current);
        boolean sink = !connectors.catalog().isSource(connector);
        List<Loss> losses = new ArrayList<>();
        for (String key : List.copyOf(targets.keySet())) {
            String from = current.get(key);
            Partition partition = sink ? partition(key) : null;
            losses.add(
                    partition == null
                            ? Loss.finding(describe(key, from))
                            : skip(key, partition, from));
        }
        loss = Loss.sum(losses);
    }

    /**
     * Replaces the target {@code latest} with an offset: in a confirmation, that of the preview.
     */
    private Loss skip(String key, Partition partition, @Nullable String from) {
        String subject =
                "%s %d %s %s %s"
                        .formatted(
                                connector.name(),
                                connectors.serial(connector.name()),
                                partition.topic().id(),
                                key,
                                from);
        long start = partition.logStartOffset();
        String target = targets.get(key);
        if (target != null && target.strip().toLowerCase(Locale.ROOT).equals("latest")) {
            long end = Math.min(partition.highWatermark(), limits.applyAsLong(subject));
            target = Long.toString(Math.max(start, end));
            targets.put(key, target);
        }
        long to = offset(target);
        long skipped = Math.max(0, to - Math.max(start, offset(from)));
        return new Loss(
                skipped,
                0,
                List.of(describe(key, from)),
                List.of(Loss.mark(subject, skipped > 0 ? to : offset(from))));
    }

    /** Returns 0 for the start, and for a text that the connector will refuse. */
    private static long offset(@Nullable String position) {
        try {
            return position == null
                    ? 0
                    : Math.clamp(Long.parseLong(position.strip()), 0, MAX_OFFSET);
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    private String describe(String key, @Nullable String from) {
        String to = targets.get(key);
        return "%s: %s -> %s"
                .formatted(key, from == null ? "none" : from, to == null ? "the start" : to);
    }

    private @Nullable Partition partition(String key) {
        Matcher parts = PARTITION.matcher(key);
        Topic topic = parts.matches() ? topics.find(connector.tenant(), parts.group(1)) : null;
        if (topic == null) {
            return null;
        }
        int index = Integer.parseInt(parts.group(2));
        return index < topic.partitionCount() ? topic.partition(index) : null;
    }
}
