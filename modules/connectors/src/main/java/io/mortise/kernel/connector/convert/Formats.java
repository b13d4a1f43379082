// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import io.mortise.kernel.connector.settings.ConversionSettings;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.ValueCheck;
import io.mortise.spi.connector.FormatProvider;
import io.mortise.spi.connector.RecordFormat;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;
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

    private final Map<String, ContentFormat> added;
    private final Registry registry;

    /** Has the contract of {@code TopicSchemas.decode}, for one tenant. */
    public interface Registry {
        byte @Nullable [] toJson(byte[] bytes, List<Header> headers, String header);
    }

    /** Creates formats without a registry, which is enough to validate settings. */
    public Formats() {
        this(
                new ConcurrentHashMap<>(),
                (_, _, _) -> {
                    throw new RefusedException(
                            Reason.NOT_READY,
                            "the format registry decodes only the records of topics");
                });
    }

    private Formats(Map<String, ContentFormat> added, Registry registry) {
        this.added = added;
        this.registry = registry;
    }

    /** Returns a view of these formats with a tenant's schemas. */
    public Formats with(Registry ofTenant) {
        return new Formats(added, ofTenant);
    }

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
    @Nullable ContentFormat find(String name, boolean ofKeys) {
        if (name.equals(RegistryFormat.NAME)) {
            return new RegistryFormat(
                    registry, ofKeys ? "__key_schema_id" : ValueCheck.SCHEMA_HEADER);
        }
        ContentFormat own = OWN.get(name);
        return own == null ? added.get(name) : own;
    }

    Set<String> names() {
        Set<String> names = new TreeSet<>(OWN.keySet());
        names.add(ConversionSettings.JSON);
        names.add(RegistryFormat.NAME);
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

    /** Returns true if a connector's settings decode with the schemas of any subject. */
    public static boolean usesAllSubjects(Map<String, String> settings) {
        return namedBy(settings).anyMatch(RegistryFormat.NAME::equals);
    }

    /** Normalizes a configured format name to lower case without surrounding whitespace. */
    static String nameIn(String setting) {
        return setting.strip().toLowerCase(Locale.ROOT);
    }
}
