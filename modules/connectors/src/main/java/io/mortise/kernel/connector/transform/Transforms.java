// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import static io.mortise.kernel.connector.settings.ConversionSettings.PREDICATES;
import static io.mortise.kernel.connector.settings.ConversionSettings.TRANSFORMS;

import io.mortise.kernel.connector.settings.SettingsCheck;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The ordered transform chain of one connector. Not thread-safe. */
public final class Transforms {
    /** The optional package prefixes of transform and predicate type names. */
    private static final List<String> PACKAGES =
            List.of(
                    "org.apache.kafka.connect.transforms.predicates.",
                    "org.apache.kafka.connect.transforms.",
                    "io.debezium.transforms.",
                    "io.confluent.connect.transforms.");

    private static final List<Setting> OF_ALL =
            List.of(
                    Setting.text("type", "which transform").need(),
                    Setting.text("predicate", "applied only to records for which it holds"),
                    Setting.flag("negate", "applied only where it does not hold").orElse("false"));

    private final List<Transform> steps;
    private final boolean takesKeyFromValue;

    private Transforms(List<Transform> steps, boolean takesKeyFromValue) {
        this.steps = List.copyOf(steps);
        this.takesKeyFromValue = takesKeyFromValue;
    }

    /**
     * Creates the chain that the settings describe.
     *
     * @param faults receives validation errors; if there are any, the result must not be used
     */
    public static Transforms of(Settings settings, List<SettingFault> faults) {
        Map<String, Predicate<TransformedRecord>> predicates = new HashMap<>();
        for (String name : settings.list(PREDICATES)) {
            var made = new Making(settings, PREDICATES + "." + name + ".", faults);
            Predicate<TransformedRecord> predicate =
                    made.make(Predicates.types(), List.of(OF_ALL.getFirst()));
            if (predicate != null) {
                predicates.put(name, predicate);
            }
        }
        List<Transform> steps = new ArrayList<>();
        boolean takesKeyFromValue = false;
        for (String name : settings.list(TRANSFORMS)) {
            var making = new Making(settings, TRANSFORMS + "." + name + ".", faults);
            Transform transform = making.make(TransformTypes.ALL, OF_ALL);
            if (transform != null) {
                steps.add(conditional(transform, making, predicates));
                takesKeyFromValue |= making.type.equals("ValueToKey");
            }
        }
        unnamed(settings, TRANSFORMS, faults);
        unnamed(settings, PREDICATES, faults);
        return new Transforms(steps, takesKeyFromValue);
    }

    private static Transform conditional(
            Transform transform,
            Making making,
            Map<String, Predicate<TransformedRecord>> predicates) {
        String name = making.checked.text("predicate");
        if (name.isEmpty()) {
            if (making.type.equals("Filter")) {
                making.fault(
                        "predicate",
                        "is required: without a predicate, the filter would drop every record");
            }
            return transform;
        }
        Predicate<TransformedRecord> given = predicates.get(name);
        if (given == null) {
            making.fault("predicate", "is '" + name + "', which is not among " + PREDICATES);
            return transform;
        }
        Predicate<TransformedRecord> holds = making.checked.flag("negate") ? given.negate() : given;
        return record -> !holds.test(record) || transform.apply(record);
    }

    /**
     * Reports settings of a transform or predicate that is not listed, which would have no effect.
     */
    private static void unnamed(Settings settings, String list, List<SettingFault> faults) {
        List<String> names = settings.list(list);
        settings.below(list + ".")
                .keySet()
                .forEach(
                        setting -> {
                            if (names.stream().noneMatch(it -> setting.startsWith(it + "."))) {
                                faults.add(
                                        new SettingFault(
                                                list + "." + setting,
                                                "belongs to no entry that " + list + " names"));
                            }
                        });
    }

    public boolean isEmpty() {
        return steps.isEmpty();
    }

    /** Returns true if a transform replaces the key by fields of the value. */
    public boolean takesKeyFromValue() {
        return takesKeyFromValue;
    }

    /**
     * Applies all transforms to a record in place.
     *
     * @return false if the record is dropped
     * @throws RuntimeException if the record cannot be transformed, with a user-readable message
     */
    public boolean apply(TransformedRecord record) {
        for (Transform step : steps) {
            if (!step.apply(record)) {
                return false;
            }
        }
        return true;
    }

    /** Creates one transform or predicate from the settings with its name as prefix. */
    private static final class Making {
        private final String prefix;
        private final Map<String, String> given;
        private final List<SettingFault> faults;
        private String type = "";
        private Settings checked = new Settings(Map.of());

        Making(Settings all, String prefix, List<SettingFault> faults) {
            this.prefix = prefix;
            this.given = all.below(prefix);
            this.faults = faults;
        }

        void fault(String setting, String message) {
            faults.add(new SettingFault(prefix + setting, message));
        }

        <T> @Nullable T make(Map<String, TransformType<T>> types, List<Setting> ofAll) {
            String[] named = given.getOrDefault("type", "").strip().split("\\$", 2);
            type = named[0];
            for (String each : PACKAGES) {
                type = type.startsWith(each) ? type.substring(each.length()) : type;
            }
            TransformType<T> found = types.get(type);
            Side side = named.length == 1 || named[1].equals("Value") ? Side.VALUE : Side.KEY;
            if (found == null || named.length > 1 && !fits(found, named[1])) {
                fault(
                        "type",
                        "is '"
                                + given.getOrDefault("type", "")
                                + "'; valid values are "
                                + list(types));
                return null;
            }
            List<Setting> known = new ArrayList<>(ofAll);
            known.addAll(found.settings());
            SettingsCheck.Result result = SettingsCheck.check(known, given, Set.of());
            result.faults().forEach(it -> fault(it.setting(), it.message()));
            if (!result.faults().isEmpty()) {
                return null;
            }
            checked = result.settings();
            try {
                return found.making().make(side, checked);
            } catch (IllegalArgumentException wrong) {
                fault("type", type + ": " + wrong.getMessage());
                return null;
            }
        }

        private static boolean fits(TransformType<?> type, String side) {
            return type.sided() && (side.equals("Key") || side.equals("Value"));
        }

        private static <T> String list(Map<String, TransformType<T>> types) {
            Map<String, String> names = new LinkedHashMap<>();
            types.forEach((name, it) -> names.put(name, it.sided() ? name + "[$Key]" : name));
            return String.join(", ", names.values());
        }
    }
}
