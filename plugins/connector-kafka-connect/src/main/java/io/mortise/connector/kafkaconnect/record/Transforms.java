// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.record;

import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The chain of a connector's transforms. Each is applied in order, if its predicate allows it.
 *
 * @param <R> the type of sink or source record
 */
public final class Transforms<R extends ConnectRecord<R>> {
    private final List<Step<R>> steps;

    private record Step<R extends ConnectRecord<R>>(
            Transformation<R> transformation, @Nullable Predicate<R> predicate, boolean negated) {}

    private Transforms(List<Step<R>> steps) {
        this.steps = steps;
    }

    /**
     * Creates and configures the transforms and predicates.
     *
     * @throws ConfigException if a class or predicate is missing, or rejects its settings
     */
    @SuppressWarnings("unchecked") // configured classes are generic in the record type
    public static <R extends ConnectRecord<R>> Transforms<R> of(Parts parts) {
        Map<String, Predicate<R>> predicates = new HashMap<>();
        for (String name : names(parts, "predicates")) {
            Predicate<R> made = parts.make("predicates." + name + ".type", Predicate.class);
            made.configure(parts.below("predicates." + name));
            predicates.put(name, made);
        }
        List<Step<R>> steps = new ArrayList<>();
        for (String name : names(parts, "transforms")) {
            String prefix = "transforms." + name;
            Transformation<R> made = parts.make(prefix + ".type", Transformation.class);
            Map<String, Object> settings = parts.below(prefix);
            Object predicate = settings.remove("predicate");
            Object negate = settings.remove("negate");
            if (predicate != null && !predicates.containsKey(predicate.toString())) {
                throw new ConfigException(
                        prefix + ".predicate", predicate, "it is not listed in predicates");
            }
            settings.putIfAbsent(Converters.REPLACE_NULL, "false");
            made.configure(settings);
            steps.add(
                    new Step<>(
                            made,
                            predicate == null ? null : predicates.get(predicate.toString()),
                            negate != null && Boolean.parseBoolean(negate.toString())));
        }
        return new Transforms<>(steps);
    }

    private static List<String> names(Parts parts, String setting) {
        return Arrays.stream(parts.config().getOrDefault(setting, "").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    /**
     * Applies the transforms to a record.
     *
     * @return the transformed record, or null if a transform drops it
     */
    public @Nullable R apply(R record) {
        R now = record;
        for (Step<R> step : steps) {
            if (step.predicate == null || step.predicate.test(now) != step.negated) {
                now = step.transformation.apply(now);
                if (now == null) {
                    return null;
                }
            }
        }
        return now;
    }
}
