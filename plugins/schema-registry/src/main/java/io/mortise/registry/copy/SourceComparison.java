// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.copy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.registry.check.NamedValue;
import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.Declaration;
import io.mortise.registry.store.Reference;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.Schemas;
import io.mortise.registry.store.StoredSchema;
import io.mortise.spi.connector.RemoteRegistry;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Finds out whether an id or GUID means the same schema here and in another registry. Blocks, and
 * is thread-safe.
 */
final class SourceComparison {
    private final Catalog catalog;
    private final RemoteRegistry source;
    private final BooleanSupplier cancelled;

    /** The local schemas that were found to be the same, by their path in the source. */
    private final Map<String, StoredSchema> confirmed = new ConcurrentHashMap<>();

    /** The result of comparing a local schema with the source's schema of the same id or GUID. */
    enum Verdict {
        SAME,
        OTHER,
        MISSING
    }

    SourceComparison(Catalog catalog, RemoteRegistry source, BooleanSupplier cancelled) {
        this.catalog = catalog;
        this.source = source;
        this.cancelled = cancelled;
    }

    /** Makes later comparisons ask the source again, whose ids may have been reassigned. */
    void forget() {
        confirmed.clear();
    }

    @SuppressWarnings("ReferenceEquality") // A schema that is imported again is another instance.
    Verdict compare(NamedValue named, StoredSchema here) {
        String path = SourceReader.pathOf(named);
        if (confirmed.get(path) == here) {
            return Verdict.SAME;
        }
        try (var api = new SourceApi(source, cancelled)) {
            JsonNode there = api.get(path);
            if (there.isMissingNode()) {
                return Verdict.MISSING;
            } else if (!isSame(api, there, here, new HashSet<>())) {
                return Verdict.OTHER;
            }
        }
        confirmed.put(path, here);
        return Verdict.SAME;
    }

    /** Compares what decoding depends on: the texts, and those of all references. */
    private boolean isSame(SourceApi api, JsonNode there, StoredSchema here, Set<Reference> seen) {
        if (!hasSameText(there, here)) {
            return false;
        }
        for (Reference reference : here.references()) {
            if (seen.add(reference)) {
                int id = catalog.version(reference.subject(), reference.version(), true).id();
                String path = SourceReader.pathOf(reference.subject(), reference.version());
                if (!isSame(api, api.get(path), catalog.schema(id), seen)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Some registries omit the type and the references, so the local ones apply by default. */
    private boolean hasSameText(JsonNode there, StoredSchema here) {
        ObjectNode merged = here.json();
        merged.set("schema", there.path("schema"));
        if (there.hasNonNull("schemaType")) {
            merged.set("schemaType", there.get("schemaType"));
        }
        if (!there.path("references").isEmpty()) {
            merged.set("references", there.get("references"));
        }
        try {
            return new Schemas(catalog).equalsStored(Declaration.of(merged), here.id());
        } catch (RegistryException _) {
            return false;
        }
    }
}
