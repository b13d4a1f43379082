// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.store;

import static io.mortise.registry.store.RegistryException.INVALID_SCHEMA;

import io.mortise.registry.type.ParsedSchema;
import io.mortise.registry.type.SchemaType;
import io.mortise.schemas.RegisteredSchema;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Parses, finds and compares the schemas of a catalog, without changing it. */
public record Schemas(Catalog catalog) {
    private static final int MAX_REFERENCES = 1_000;
    private static final int MAX_REFERENCE_DEPTH = 100;
    private static final int MAX_REFERENCED_CHARACTERS = 16 << 20;
    static final int MAX_FAULTS = 100;

    /**
     * Parses a schema. A reference to the latest version is given its number.
     *
     * @param withDeleted true if it may refer to soft-deleted versions
     */
    public Candidate candidate(Declaration declared, boolean withDeleted) {
        SchemaType type = declared.type();
        try {
            List<Reference> fixed =
                    declared.references().stream()
                            .map(
                                    it ->
                                            new Reference(
                                                    it.name(),
                                                    it.subject(),
                                                    referenced(it, withDeleted).number()))
                            .toList();
            return new Candidate(
                    type, type.parse(source(declared.text(), fixed)), fixed, declared.metadata());
        } catch (RuntimeException | StackOverflowError e) {
            // The libraries refuse invalid schemas with many kinds of exceptions.
            throw new RegistryException(
                    INVALID_SCHEMA,
                    "Invalid schema of the type %s: %s"
                            .formatted(
                                    type,
                                    Objects.requireNonNullElse(
                                            e.getMessage(), "it cannot be parsed")));
        }
    }

    /** Returns true if a valid schema has the same normal form as the one with an id. */
    public boolean equalsStored(Declaration declared, int id) {
        return catalog.idsOf(candidate(declared, true), true).contains(id);
    }

    /** Returns a stored schema with the texts of its references. */
    public RegisteredSchema source(StoredSchema schema) {
        return source(schema.text(), schema.references());
    }

    ParsedSchema parse(StoredSchema schema) {
        return schema.type().parse(source(schema));
    }

    private RegisteredSchema source(String text, List<Reference> references) {
        var closure = new Closure();
        closure.resolve(references, 0);
        closure.addAll(references, 0);
        return new RegisteredSchema(text, closure.texts);
    }

    private Version referenced(Reference reference, boolean withDeleted) {
        try {
            return catalog.version(reference.subject(), reference.version(), withDeleted);
        } catch (RegistryException missing) {
            throw new IllegalArgumentException(
                    "its reference '%s' names version %d of subject '%s', which does not exist"
                            .formatted(reference.name(), reference.version(), reference.subject()),
                    missing);
        }
    }

    /** Collects references, each after its own. */
    private final class Closure {
        private final Map<String, String> texts = new LinkedHashMap<>();
        private final Map<String, Reference> byName = new HashMap<>();
        private final Set<Reference> resolved = new HashSet<>();
        private final Set<String> added = new HashSet<>();
        private long characters;

        /** Decides which schema each name means. */
        void resolve(List<Reference> references, int depth) {
            for (Reference reference : references) {
                if (resolved.add(reference)) {
                    StoredSchema schema = schemaOf(reference);
                    characters += schema.definition().length();
                    requireLimits(depth);
                    byName.merge(reference.name(), reference, this::choose);
                    resolve(schema.references(), depth + 1);
                }
            }
        }

        /** The newer version of a Protobuf file has the fields that a writer may have used. */
        private Reference choose(Reference first, Reference second) {
            StoredSchema schema = schemaOf(first);
            if (schema.normal().equals(schemaOf(second).normal())) {
                return first;
            } else if (schema.type() == SchemaType.PROTOBUF
                    && first.subject().equals(second.subject())) {
                return first.version() > second.version() ? first : second;
            }
            throw new IllegalArgumentException(
                    "the reference '%s' means both version %d of subject '%s' and version %d of subject '%s'"
                            .formatted(
                                    first.name(),
                                    first.version(),
                                    first.subject(),
                                    second.version(),
                                    second.subject()));
        }

        void addAll(List<Reference> references, int depth) {
            for (Reference reference : references) {
                if (added.add(reference.name())) {
                    requireLimits(depth);
                    StoredSchema schema =
                            schemaOf(Objects.requireNonNull(byName.get(reference.name())));
                    addAll(schema.references(), depth + 1);
                    texts.put(reference.name(), schema.text());
                }
            }
        }

        private StoredSchema schemaOf(Reference reference) {
            return catalog.schema(referenced(reference, true).id());
        }

        private void requireLimits(int depth) {
            if (depth >= MAX_REFERENCE_DEPTH
                    || resolved.size() > MAX_REFERENCES
                    || characters > MAX_REFERENCED_CHARACTERS) {
                throw new IllegalArgumentException(
                        "a schema may use at most %d others, %d levels deep and with %d MB in all"
                                .formatted(
                                        MAX_REFERENCES,
                                        MAX_REFERENCE_DEPTH,
                                        MAX_REFERENCED_CHARACTERS >> 20));
            }
        }
    }

    /** Returns the latest version of a subject that has a schema, or null. */
    public @Nullable Version find(
            String subject, Candidate candidate, boolean normalize, boolean withDeleted) {
        List<Version> versions = catalog.versions(subject, withDeleted).reversed();
        return equalIds(subject, candidate, normalize).stream()
                .flatMap(id -> versions.stream().filter(it -> it.id() == id))
                .findFirst()
                .orElse(null);
    }

    List<Integer> equalIds(String subject, Candidate candidate, boolean normalize) {
        return catalog.idsOf(
                candidate, normalize || Boolean.TRUE.equals(catalog.config(subject).normalize()));
    }

    /** Returns the faults that would keep a schema from becoming a subject's next version. */
    public List<String> faults(String subject, Candidate candidate) {
        List<Version> versions = catalog.versions(subject, false);
        return faults(
                subject,
                candidate,
                level(subject).isTransitive() || versions.isEmpty()
                        ? versions.reversed()
                        : List.of(versions.getLast()));
    }

    /** Returns the faults against the first of some versions that has any. */
    public List<String> faults(String subject, Candidate candidate, List<Version> versions) {
        Compatibility level = level(subject);
        List<Integer> same = catalog.idsOf(candidate, true);
        for (Version version : level == Compatibility.NONE ? List.<Version>of() : versions) {
            if (!same.contains(version.id())) {
                StoredSchema stored = catalog.schema(version.id());
                List<String> faults =
                        level.faults(candidate.parsed(), parse(stored), version.number());
                if (!faults.isEmpty()) {
                    return faults.stream().limit(MAX_FAULTS).toList();
                }
            }
        }
        return List.of();
    }

    Compatibility level(String subject) {
        return Objects.requireNonNull(catalog.config(subject).compatibilityLevel());
    }
}
