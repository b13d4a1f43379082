// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The resources that one or more documents declare. Parsing checks the form; {@link Plan#of} checks
 * the content against a broker. Immutable.
 */
public final class Manifest {
    /** The maximum length of a text, in characters. */
    public static final int MAX_LENGTH = 8 << 20;

    private final List<Document> documents;

    private Manifest(List<Document> documents) {
        this.documents = List.copyOf(documents);
    }

    /**
     * Parses YAML with one or more documents, or JSON.
     *
     * @param source the name of the text in messages, such as its path
     * @throws InvalidManifestException with all problems of form, or with the first syntax error
     */
    public static Manifest parse(String source, String text) {
        if (text.length() > MAX_LENGTH) {
            throw new InvalidManifestException(
                    new Problem(
                            source,
                            0,
                            "",
                            "has more than " + MAX_LENGTH + " characters: split it"));
        }
        EndMark.check(source, text);
        // Outside its strings, where it must be escaped, JSON treats a tab as a space. YAML does
        // not.
        boolean json = source.endsWith(".json");
        return read(source, YamlReader.read(source, json ? text.replace('\t', ' ') : text));
    }

    /** Like {@link #parse}, for one document that is already a tree. Its problems have no lines. */
    public static Manifest of(String source, JsonNode document) {
        return read(source, List.of(Value.of(document)));
    }

    private static Manifest read(String source, List<Value> values) {
        if (values.isEmpty()) {
            throw new InvalidManifestException(new Problem(source, 0, "", "is empty"));
        }
        List<Problem> problems = new ArrayList<>();
        List<Document> documents =
                values.stream().map(it -> Document.read(source, it, problems)).toList();
        InvalidManifestException.throwIfAny(problems);
        return new Manifest(documents);
    }

    /** Returns a manifest with the documents of all, none of which prunes what another declares. */
    public static Manifest merge(Collection<Manifest> manifests) {
        return new Manifest(manifests.stream().flatMap(it -> it.documents.stream()).toList());
    }

    /**
     * Returns a copy in which all documents are for one tenant. {@link Plan#of} refuses the copy if
     * it would create or isolate the tenant, or change its quotas or operator policies.
     *
     * @throws InvalidManifestException if a document names another tenant
     */
    public Manifest inTenant(String tenant) {
        InvalidManifestException.throwIfAny(
                documents.stream()
                        .filter(it -> it.tenant() != null && !tenant.equals(it.tenant()))
                        .map(
                                it ->
                                        it.place()
                                                .problem(
                                                        "is '%s', but the tenant '%s' was chosen"
                                                                .formatted(it.tenant(), tenant)))
                        .toList());
        InvalidManifestException.throwIfAny(
                documents.stream()
                        .flatMap(it -> it.resources(TenantKind.INSTANCE).stream())
                        .filter(it -> !it.name().equals(tenant))
                        .map(
                                it ->
                                        it.problem(
                                                "name",
                                                "is '%s', but the tenant '%s' was chosen"
                                                        .formatted(it.name(), tenant)))
                        .toList());
        return new Manifest(
                documents.stream()
                        .map(
                                it ->
                                        new Document(
                                                it.place(),
                                                tenant,
                                                it.prefix(),
                                                it.partial(),
                                                it.sections(),
                                                true))
                        .toList());
    }

    /** Returns a problem for each document that must not prune. */
    List<Problem> pruningProblems() {
        String message =
                "the document has 'partial: true', so pruning could delete what its author could"
                        + " not see. Export with more rights, or remove that field";
        return documents.stream()
                .filter(Document::partial)
                .map(it -> new Problem(it.place().source(), it.place().line(), "", message))
                .toList();
    }

    /** Groups the documents by tenant. */
    Map<String, List<Document>> byTenant(String defaultTenant) {
        return documents.stream()
                .collect(
                        Collectors.groupingBy(
                                it -> Objects.requireNonNullElse(it.tenant(), defaultTenant),
                                LinkedHashMap::new,
                                Collectors.toList()));
    }
}
