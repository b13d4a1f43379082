// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.connector.install.Catalog.Entry;
import io.mortise.kernel.connector.install.Catalog.Resolution;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The shipped catalogue is complete, current and within its limits. */
class CatalogTest {
    private static final int MAX_ENTRIES = 200;
    private static final int MAX_JARS = 250;
    private static final long MAX_ENTRY_BYTES = 256L << 20;

    private final Catalog catalog = Catalog.shipped();

    @Test
    void lockWasGeneratedFromTheEntries() {
        assertThat(catalog.lock().entries().keySet())
                .as("run .ci/catalog")
                .containsExactlyInAnyOrderElementsOf(
                        catalog.entries().stream().map(Entry::name).toList());
        for (Entry entry : catalog.entries()) {
            Resolution resolution = requireNonNull(catalog.lock().entries().get(entry.name()));
            assertThat(List.of(resolution.artifacts(), resolution.exclusions()))
                    .as("%s: run .ci/catalog", entry.name())
                    .isEqualTo(List.of(entry.artifacts(), entry.exclusions()));
        }
    }

    @Test
    void entriesAreValid() {
        assertThat(catalog.entries()).hasSizeLessThanOrEqualTo(MAX_ENTRIES);
        for (Entry entry : catalog.entries()) {
            assertThat(entry.name()).matches("[a-z][a-z0-9-]*");
            assertThat(entry.system()).isNotBlank();
            assertThat(entry.description()).isNotBlank();
            assertThat(entry.verification()).isIn("tested", "starts only");
            assertThat(entry.types())
                    .allSatisfy(it -> assertThat(it.direction()).isIn("source", "sink"));
            assertThat(catalog.installation(entry).folders()).isNotEmpty();
            assertThat(catalog.jars(entry)).hasSizeBetween(1, MAX_JARS);
            assertThat(catalog.jars(entry).stream().mapToLong(Catalog.Jar::sizeBytes).sum())
                    .isLessThanOrEqualTo(MAX_ENTRY_BYTES);
        }
        for (Catalog.Jar jar : catalog.lock().jars().values()) {
            assertThat(jar.path()).matches("(\\w[\\w.+-]*/)+\\w[\\w.+-]*\\.jar");
            assertThat(jar.sha256()).matches("[0-9a-f]{64}");
            assertThat(jar.licences()).isNotEmpty().noneMatch(it -> it.name().isBlank());
        }
    }
}
