// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * The drivers and connectors that this release can install. {@code catalog.json} is written by
 * hand, and {@code .ci/catalog} resolves it to the jars in {@code catalog-lock.json}. Immutable.
 */
record Catalog(List<Entry> entries, Lock lock) {
    /** The folder that each plugin searches for lists of installed jars. */
    static final Map<String, String> FOLDERS =
            Map.of(
                    "connector-jdbc", "connector-jdbc/drivers",
                    "connector-debezium", "connector-debezium/drivers",
                    "connector-kafka-connect", "connector-kafka-connect/.catalog");

    /**
     * Something that is installed as a whole.
     *
     * @param system the external system that it reaches, for the list of systems in the manual
     * @param plugins the plugins that load its jars
     * @param types the connector types that it adds; a driver adds none
     * @param verification "tested" against a real server or an emulator, or "starts only"
     * @param artifacts the Maven coordinates from which its jars are resolved
     * @param exclusions the dependencies that are left out, as {@code GROUP:ARTIFACT}
     */
    record Entry(
            String name,
            String system,
            String description,
            List<String> plugins,
            List<Type> types,
            String verification,
            List<String> artifacts,
            List<String> exclusions) {}

    record Type(String type, String direction) {}

    /** The content of {@code catalog.json}. */
    record Entries(List<Entry> entries) {}

    /** The content of {@code catalog-lock.json}: entries by name, and jars by coordinates. */
    record Lock(Map<String, Resolution> entries, Map<String, Jar> jars) {}

    /** The coordinates of an entry's jars in class path order, and what they were resolved from. */
    record Resolution(List<String> artifacts, List<String> exclusions, List<String> jars) {}

    /** A jar with its path in a Maven repository. */
    record Jar(String path, long sizeBytes, String sha256, List<Licence> licences) {
        String fileName() {
            return path.substring(path.lastIndexOf('/') + 1);
        }
    }

    /** A licence as the jar's POM declares it. The URL may be empty. */
    record Licence(String name, String url) {}

    static Catalog shipped() {
        return new Catalog(
                read("catalog.json", Entries.class).entries(),
                read("catalog-lock.json", Lock.class));
    }

    private static <T> T read(String resource, Class<T> type) {
        try (InputStream json = Catalog.class.getResourceAsStream(resource)) {
            return new ObjectMapper().readValue(json, type);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns an entry, or throws a {@link RefusedException}. */
    Entry entry(String name) {
        for (Entry entry : entries) {
            if (entry.name().equals(name)) {
                return entry;
            }
        }
        throw new RefusedException(
                Reason.UNKNOWN_RESOURCE,
                "the catalogue has no entry '%s'. 'mortise connector catalog' lists the entries"
                        .formatted(name));
    }

    List<Jar> jars(Entry entry) {
        return requireNonNull(lock.entries().get(entry.name())).jars().stream()
                .map(it -> requireNonNull(lock.jars().get(it)))
                .toList();
    }

    /** Returns what the metadata stores for an entry. */
    Installation installation(Entry entry) {
        return new Installation(
                entry.plugins().stream().map(it -> requireNonNull(FOLDERS.get(it), it)).toList(),
                jars(entry).stream().map(Jar::sha256).toList());
    }
}
