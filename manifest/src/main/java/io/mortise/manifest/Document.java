// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One document of a manifest.
 *
 * @param place the place of the field {@code tenant}, or of the document if it has none
 * @param tenant null if the document names none
 * @param prefix the start of all names in the document; may be empty
 * @param pruningProblems the reasons why it must not prune
 * @param sections the resources of each kind for which the document has a section
 * @param confined true if it may not change what limits its tenant; see {@link Manifest#inTenant}
 */
record Document(
        Place place,
        @Nullable String tenant,
        String prefix,
        List<Problem> pruningProblems,
        Map<Kind, List<Resource>> sections,
        boolean confined) {
    /** Top-level keys with this prefix are ignored, so that they can hold anchors. */
    static final String EXTENSION = "x-";

    /** The fields beside the sections. */
    static final List<Field> FIELDS =
            List.of(
                    Field.optional(
                            "$schema",
                            Field.Type.TEXT,
                            "The location of this schema, for editors."),
                    Field.optional(
                            "tenant",
                            Field.Type.TEXT,
                            "The tenant of all resources. Default: the caller's."),
                    Field.optional(
                            "prefix",
                            Field.Type.TEXT,
                            "The start of all names in this document. Pruning deletes only names"
                                    + " that begin with it."),
                    Field.optional(
                            "partial",
                            Field.Type.FLAG,
                            "True if the sections may be incomplete. Pruning is then refused."));

    /** Converts a value, and adds what is wrong with it to {@code problems}. */
    static Document read(String source, Value value, List<Problem> problems) {
        var place = new Place(source, value.line(), "");
        if (!(value instanceof Value.Mapping mapping)) {
            problems.add(
                    place.problem("a document must be a mapping with sections such as 'topics:'"));
            return new Document(place, null, "", List.of(), Map.of(), false);
        }
        Map<String, Value.Entry> header = new HashMap<>();
        Map<Kind, List<Resource>> sections = new HashMap<>();
        mapping.entries()
                .forEach(
                        (key, entry) -> {
                            Kind kind = Kinds.ofSection(key);
                            if (kind != null) {
                                sections.put(
                                        kind,
                                        section(
                                                kind,
                                                entry.value(),
                                                place.member(key, entry.line()),
                                                problems));
                            } else if (FIELDS.stream().anyMatch(it -> it.name().equals(key))) {
                                header.put(key, entry);
                            } else if (!key.startsWith(EXTENSION)) {
                                problems.add(
                                        ResourceReader.unknown(
                                                place,
                                                key,
                                                entry,
                                                Stream.concat(
                                                        Stream.of("tenant", "prefix", "partial"),
                                                        Kinds.ALL.stream().map(Kind::section))));
                            }
                        });
        Resource fields =
                ResourceReader.read(
                        new Value.Mapping(value.line(), header), place, FIELDS, problems);
        Value.Entry tenant = header.get("tenant");
        var document =
                new Document(
                        tenant == null ? place : place.member("tenant", tenant.line()),
                        fields == null || tenant == null ? null : fields.text("tenant"),
                        fields == null ? "" : fields.text("prefix"),
                        fields == null ? List.of() : pruningProblems(fields),
                        sections,
                        false);
        document.checkPrefix(problems);
        return document;
    }

    private static List<Problem> pruningProblems(Resource fields) {
        List<Problem> problems = new ArrayList<>();
        if (fields.get("partial").asBoolean()) {
            problems.add(
                    fields.problem(
                            "",
                            "the document has 'partial: true', so pruning could delete what its"
                                    + " author could not see. Export with more rights, or remove"
                                    + " that field"));
        }
        if (fields.has("prefix") && fields.text("prefix").isEmpty()) {
            problems.add(
                    fields.problem(
                            "prefix",
                            "is empty, as if a template's value were unset, so pruning would cover"
                                    + " the whole tenant. If you intend that, remove the field"));
        }
        return List.copyOf(problems);
    }

    private static List<Resource> section(
            Kind kind, Value value, Place place, List<Problem> problems) {
        List<Resource> resources = new ArrayList<>();
        if (!(value instanceof Value.Sequence list)) {
            problems.add(place.problem("must be a list; write [] for none"));
            return resources;
        }
        for (int i = 0; i < list.items().size(); i++) {
            Value item = list.items().get(i);
            Resource resource =
                    ResourceReader.read(item, place.item(i, item.line()), kind.fields(), problems);
            if (resource != null) {
                resources.add(resource);
            }
        }
        return resources;
    }

    private void checkPrefix(List<Problem> problems) {
        sections.forEach(
                (kind, resources) -> {
                    for (Resource resource : resources) {
                        String name = kind.prefixedName(resource);
                        if (kind.hasPrefix() && !name.startsWith(prefix)) {
                            problems.add(
                                    resource.problem(
                                            "",
                                            "'%s' does not begin with the document's prefix '%s'"
                                                    .formatted(name, prefix)));
                        }
                    }
                });
    }

    /**
     * Checks that no stray {@code ---} has separated this document from its tenant or prefix.
     *
     * @return this document, with a further reason not to prune if it has lost its prefix
     */
    Document after(Document previous, List<Problem> problems) {
        if (!previous.sections.isEmpty() || sections.isEmpty()) {
            return this;
        }
        if (previous.tenant != null && tenant == null) {
            problems.add(separatedFrom("tenant"));
        }
        if (previous.prefix.isEmpty() || !prefix.isEmpty()) {
            return this;
        }
        List<Problem> reasons =
                Stream.concat(pruningProblems.stream(), Stream.of(separatedFrom("prefix")))
                        .toList();
        return new Document(place, tenant, prefix, reasons, sections, confined);
    }

    private Problem separatedFrom(String field) {
        return place.problem(
                "the %s before '---' does not apply to this document, and its own document has no sections: remove the '---', or that document"
                        .formatted(field));
    }

    List<Resource> resources(Kind kind) {
        return sections.getOrDefault(kind, List.of());
    }

    /** Returns true if this document declares all resources of a kind that may have this name. */
    boolean covers(Kind kind, String name) {
        return sections.containsKey(kind) && name.startsWith(prefix);
    }
}
