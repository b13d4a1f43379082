// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import io.mortise.kernel.connector.settings.ConversionSettings;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.FormatProvider;
import io.mortise.spi.connector.RecordFormat;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The available record formats: the built-in ones and those of running plugins. Thread-safe. */
public final class Formats {
    /** The formats of the distribution's formats plugin. Error messages suggest installing it. */
    static final Set<String> OF_BUNDLE = Set.of("avro", "protobuf", "json-schema");

    private static final Map<String, ContentFormat> OWN =
            Map.of(
                    "text", ContentFormat.of(new TextFormat()),
                    "bytes", ContentFormat.of(new BytesFormat()),
                    "cloudevents", new CloudEventsFormat());

    private final Map<String, ContentFormat> added = new ConcurrentHashMap<>();

    /** Adds a plugin's formats until the registration is closed. */
    public Registration add(FormatProvider provider) {
        Map<String, ContentFormat> made = new ConcurrentHashMap<>();
        for (RecordFormat format : provider.formats()) {
            made.put(format.name(), ContentFormat.of(format));
        }
        added.putAll(made);
        return () -> made.forEach(added::remove);
    }

    /** Returns the named format, or null if there is none. */
    @Nullable ContentFormat find(String name) {
        ContentFormat own = OWN.get(name);
        return own == null ? added.get(name) : own;
    }

    Set<String> names() {
        Set<String> names = new TreeSet<>(OWN.keySet());
        names.add(ConversionSettings.JSON);
        names.addAll(added.keySet());
        return names;
    }

    /** Returns the names of a provider's formats. */
    public static Set<String> namesOf(FormatProvider provider) {
        return provider.formats().stream().map(RecordFormat::name).collect(Collectors.toSet());
    }

    /** Returns the names of the formats that a connector's settings select. */
    public static Stream<String> namedBy(Map<String, String> settings) {
        return Stream.of(ConversionSettings.KEY_FORMAT, ConversionSettings.VALUE_FORMAT)
                .map(setting -> nameIn(settings.getOrDefault(setting, "")));
    }

    /** Normalizes a configured format name to lower case without surrounding whitespace. */
    static String nameIn(String setting) {
        return setting.strip().toLowerCase(Locale.ROOT);
    }
}
