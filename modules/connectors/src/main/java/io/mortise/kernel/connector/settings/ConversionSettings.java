// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import io.mortise.spi.connector.Setting;

import java.util.List;
import java.util.stream.Stream;

/** The settings for record formats, transforms and predicates. */
public final class ConversionSettings {
    public static final String KEY_FORMAT = "key.format";
    public static final String VALUE_FORMAT = "value.format";
    public static final String TRANSFORMS = "transforms";
    public static final String PREDICATES = "predicates";

    /** The default format, which needs no conversion. */
    public static final String JSON = "json";

    private static final String FORMATS_GROUP = "Formats";
    private static final String TRANSFORMS_GROUP = "Transforms";

    /** Pairs of a setting that names formats or steps and the prefix for their own settings. */
    private static final List<Setting> ALL =
            List.of(
                    Setting.text(VALUE_FORMAT, "format of values in topics; connectors see JSON")
                            .orElse(JSON)
                            .in(FORMATS_GROUP),
                    below(VALUE_FORMAT, "settings of that format", FORMATS_GROUP),
                    Setting.text(KEY_FORMAT, "format of keys in topics")
                            .orElse(JSON)
                            .in(FORMATS_GROUP),
                    below(KEY_FORMAT, "settings of that format", FORMATS_GROUP),
                    Setting.list(TRANSFORMS, "names of what changes each record, in this order")
                            .in(TRANSFORMS_GROUP),
                    below(TRANSFORMS, "type and settings of each", TRANSFORMS_GROUP),
                    Setting.list(PREDICATES, "names of conditions for transforms")
                            .in(TRANSFORMS_GROUP),
                    below(PREDICATES, "type and settings of each", TRANSFORMS_GROUP));

    /** The secrets among the formats' settings, which are masked even without their plugin. */
    static final List<Setting> SECRETS =
            Stream.of(KEY_FORMAT, VALUE_FORMAT)
                    .map(
                            it ->
                                    Setting.text(
                                                    it + ".registry.password",
                                                    "the registry's password")
                                            .hidden())
                    .toList();

    private ConversionSettings() {}

    /**
     * Returns these settings without those that a connector declares itself, including their nested
     * settings.
     */
    static List<Setting> beside(List<Setting> own) {
        return ALL.stream()
                .filter(
                        setting ->
                                own.stream()
                                        .noneMatch(
                                                it ->
                                                        setting.name().equals(it.name())
                                                                || setting.name()
                                                                        .equals(it.name() + ".*")))
                .toList();
    }

    private static Setting below(String name, String doc, String group) {
        return Setting.text(name + ".*", doc).in(group);
    }
}
