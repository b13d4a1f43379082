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
import java.util.Set;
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
        return read(source, values(source, text));
    }

    private static List<Value> values(String source, String text) {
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
        return YamlReader.read(source, json ? text.replace('\t', ' ') : text);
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
        List<Document> documents = new ArrayList<>();
        for (Value value : values) {
            Document document = Document.read(source, value, problems);
            documents.add(
                    documents.isEmpty() ? document : document.after(documents.getLast(), problems));
        }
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
                                                it.pruningProblems(),
                                                it.sections(),
                                                true))
                        .toList());
    }

    /** Returns the reasons why documents must not prune. */
    List<Problem> pruningProblems() {
        return documents.stream().flatMap(it -> it.pruningProblems().stream()).toList();
    }

    /**
     * Returns true if pruning with this manifest could delete something that another text declares.
     * That is assumed of a text with mistakes, unless it is well-formed and has no section of a
     * manifest.
     */
    public boolean mayPrune(String source, String text) {
        List<Problem> problems = new ArrayList<>();
        List<Document> others;
        try {
            others =
                    values(source, text).stream()
                            .map(it -> Document.read(source, it, problems))
                            .toList();
        } catch (InvalidManifestException malformed) {
            return true;
        }
        if (!problems.isEmpty()) {
            return others.stream().anyMatch(it -> !it.sections().isEmpty());
        }
        return others.stream().anyMatch(this::mayPrune);
    }

    private boolean mayPrune(Document other) {
        // The caller's tenant is not known here, so a document without a tenant may be for any.
        return byTenant("").entrySet().stream()
                .filter(
                        it ->
                                other.tenant() == null
                                        || it.getKey().isEmpty()
                                        || it.getKey().equals(other.tenant()))
                .anyMatch(
                        it ->
                                Kinds.ALL.stream()
                                        .anyMatch(kind -> prunes(it.getValue(), kind, other)));
    }

    private static boolean prunes(List<Document> documents, Kind kind, Document other) {
        Set<JsonNode> declared =
                documents.stream()
                        .flatMap(it -> it.resources(kind).stream())
                        .map(Resource::identity)
                        .collect(Collectors.toSet());
        return kind.hasPrefix()
                && other.resources(kind).stream()
                        .filter(it -> !declared.contains(it.identity()))
                        .map(kind::prefixedName)
                        .anyMatch(name -> documents.stream().anyMatch(it -> it.covers(kind, name)));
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
