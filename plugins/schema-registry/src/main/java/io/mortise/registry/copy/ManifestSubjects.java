// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.copy;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.Importer;
import io.mortise.registry.store.Reference;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.Store;
import io.mortise.registry.store.SubjectCopy;
import io.mortise.registry.store.SubjectName;
import io.mortise.registry.type.Json;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolSubjects.Declared;
import io.mortise.spi.protocol.ProtocolSubjects.Rights;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports and declares the subjects of a tenant for one caller, who needs the same rights as in the
 * registry's own API. Blocks.
 */
public record ManifestSubjects(Store store, CopyLimits limits, TenantId tenant, Rights rights) {
    /** Half of what a manifest may have, which leaves room for indentation and other sections. */
    private static final int MAX_EXPORTED_CHARACTERS = 4 << 20;

    /** Returns the subjects with a prefix. Without one, the global config comes first. */
    public List<String> export(String prefix) {
        // As a change, it sees no version whose schema is just being removed.
        return store.change(tenant, _ -> export(store.catalog(tenant), prefix));
    }

    private List<String> export(Catalog catalog, String prefix) {
        List<String> documents = new ArrayList<>();
        long characters = 0;
        for (String subject : catalog.subjectsAndConfigs()) {
            if (subject.startsWith(prefix) && denial(Operation.DESCRIBE, subject) == null) {
                documents.add(SubjectDocuments.write(catalog, subject).toString());
                characters += documents.getLast().length();
            }
            if (characters > MAX_EXPORTED_CHARACTERS) {
                throw new RefusedException(
                        Reason.TOO_LARGE,
                        "the schemas exceed 4 MB. Export them by prefix, or copy them with"
                                + " 'mortise schema import'");
            }
        }
        return documents;
    }

    /** Returns a result for each document, and stores them unless one is refused. */
    public List<Declared> declare(List<String> documents, boolean dryRun) {
        List<Declared> results = new ArrayList<>();
        Map<String, Integer> places = new HashMap<>();
        List<SubjectCopy> subjects = new ArrayList<>();
        for (String document : documents) {
            Refusal refusal;
            try {
                SubjectCopy subject =
                        SubjectDocuments.read(Json.read(document), limits.schemaBytes());
                refusal = denialToSee(subject);
                if (refusal == null && places.putIfAbsent(subject.name(), results.size()) != null) {
                    refusal = new Refusal(Reason.INVALID_REQUEST, "The subject is given twice");
                } else if (refusal == null) {
                    subjects.add(subject);
                }
            } catch (RegistryException | IllegalArgumentException e) {
                refusal = new Refusal(Reason.INVALID_REQUEST, String.valueOf(e.getMessage()));
            }
            results.add(new Declared(false, List.of(), refusal));
        }
        boolean stores = !dryRun && subjects.size() == documents.size();
        try {
            store.change(tenant, it -> declare(it, subjects, stores))
                    .forEach(
                            (name, result) ->
                                    results.set(Objects.requireNonNull(places.get(name)), result));
        } catch (RegistryException e) {
            throw new RefusedException(Reason.METADATA_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
        return results;
    }

    private Map<String, Declared> declare(
            Store.Change change, List<SubjectCopy> subjects, boolean stores) {
        Importer.Outcome trial = Importer.run(change, subjects, Map.of(), true);
        Map<String, List<Importer.Step>> steps =
                trial.steps().stream().collect(Collectors.groupingBy(Importer.Step::subject));
        Map<String, Declared> results = new LinkedHashMap<>();
        for (SubjectCopy subject : subjects) {
            String name = subject.name();
            results.put(
                    name,
                    result(name, steps.getOrDefault(name, List.of()), trial.refused().get(name)));
        }
        if (stores && results.values().stream().allMatch(it -> it.refusal() == null)) {
            Importer.run(change, subjects, Map.of(), false);
        }
        return results;
    }

    private Declared result(String subject, List<Importer.Step> steps, @Nullable String conflict) {
        Refusal refusal = conflict == null ? null : new Refusal(Reason.INVALID_REQUEST, conflict);
        for (Importer.Step step : steps) {
            refusal = refusal == null ? denial(step) : refusal;
        }
        Catalog catalog = store.catalog(tenant);
        boolean created =
                !subject.equals(Catalog.GLOBAL)
                        && catalog.versions(subject, true).isEmpty()
                        && catalog.ownConfig(subject) == null;
        return new Declared(created, steps.stream().map(Importer.Step::detail).toList(), refusal);
    }

    private @Nullable Refusal denialToSee(SubjectCopy subject) {
        return Stream.concat(
                        Stream.of(subject.name()),
                        subject.versions().stream()
                                .flatMap(it -> it.schema().references().stream())
                                .map(Reference::subject))
                .distinct()
                .map(it -> denial(Operation.DESCRIBE, it))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable Refusal denial(Importer.Step step) {
        return switch (step.action()) {
            case CONFIGURED -> denial(Operation.ALTER_CONFIGS, step.subject());
            case DELETED -> denial(Operation.DELETE, step.subject());
            case ADDED -> {
                Refusal ofSubject = denial(Operation.WRITE, step.subject());
                // The ids are shared by all subjects.
                yield ofSubject == null
                        ? denial(Operation.ALTER_CONFIGS, Catalog.GLOBAL)
                        : ofSubject;
            }
        };
    }

    private @Nullable Refusal denial(Operation operation, String subject) {
        ResourceType type = SubjectName.resourceTypeOf(subject);
        String name = SubjectName.resourceOf(subject);
        return rights.allow(operation, type, name)
                ? null
                : new Refusal(
                        Reason.NOT_AUTHORIZED,
                        "It needs the right to %s the %s '%s'"
                                .formatted(
                                        operation.name().toLowerCase(Locale.ROOT),
                                        type.name().toLowerCase(Locale.ROOT),
                                        name));
    }
}
