// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.store;

import io.mortise.registry.type.ParsedSchema;
import io.mortise.registry.type.ProtobufSchema;
import io.mortise.registry.type.SchemaType;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolSubjects.Rights;
import io.mortise.spi.protocol.SubjectBrowser;
import io.mortise.spi.security.Operation;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Shows and compares the subjects of a store. Thread-safe. */
public record StoredSubjects(Store store, int maxSchemaBytes) implements SubjectBrowser {
    @Override
    public Stream<Subject> subjects(TenantId tenant, Predicate<String> wanted, Rights rights) {
        Catalog catalog = store.catalog(tenant);
        return catalog.subjects().stream()
                .filter(it -> wanted.test(it) && maySee(it, rights))
                .map(it -> describe(catalog, it))
                .filter(it -> !it.versions().isEmpty());
    }

    @Override
    public Subject subject(TenantId tenant, String name, Rights rights) {
        Catalog catalog = store.catalog(tenant);
        return ifAllowed(
                name,
                rights,
                () -> {
                    catalog.existingVersions(name, true);
                    return describe(catalog, name);
                });
    }

    /** Omits a version whose schema is just being removed. */
    private static Subject describe(Catalog catalog, String name) {
        return new Subject(
                name,
                new Schemas(catalog).level(name).name(),
                catalog.versions(name, true).stream()
                        .flatMap(
                                it ->
                                        Stream.ofNullable(catalog.find(it.id()))
                                                .map(
                                                        schema ->
                                                                new SubjectBrowser.Version(
                                                                        it.number(),
                                                                        it.id(),
                                                                        schema.type().name(),
                                                                        it.deleted())))
                        .toList());
    }

    @Override
    public Comparison compare(TenantId tenant, String name, int from, int to, Rights rights) {
        var schemas = new Schemas(store.catalog(tenant));
        return ifAllowed(
                name,
                rights,
                () -> {
                    StoredSchema later = schema(schemas, name, to);
                    return compare(
                            schemas,
                            schema(schemas, name, from),
                            source(later),
                            schemas.parse(later),
                            List.of());
                });
    }

    @Override
    public Comparison compare(TenantId tenant, String name, int from, String draft, Rights rights) {
        if (draft.length() > maxSchemaBytes) {
            throw new RefusedException(
                    Reason.TOO_LARGE,
                    "the schema exceeds maxSchemaBytes, which is " + maxSchemaBytes);
        }
        var schemas = new Schemas(store.catalog(tenant));
        return ifAllowed(
                name,
                rights,
                () -> {
                    StoredSchema base = schema(schemas, name, from);
                    Candidate candidate =
                            schemas.candidate(
                                    new Declaration(
                                            base.type(),
                                            draft,
                                            base.references(),
                                            base.json().path("metadata")),
                                    true);
                    return compare(
                            schemas,
                            base,
                            draft,
                            candidate.parsed(),
                            schemas.faults(name, candidate));
                });
    }

    private static Comparison compare(
            Schemas schemas,
            StoredSchema from,
            String text,
            ParsedSchema to,
            List<String> refusals) {
        ParsedSchema earlier = schemas.parse(from);
        return new Comparison(
                source(from), text, faults(to, earlier), faults(earlier, to), refusals);
    }

    private static List<String> faults(ParsedSchema reader, ParsedSchema writer) {
        return reader.faultsReading(writer).stream().limit(Schemas.MAX_FAULTS).toList();
    }

    private static StoredSchema schema(Schemas schemas, String name, int version) {
        return schemas.catalog().schema(schemas.catalog().version(name, version, true).id());
    }

    private static String source(StoredSchema schema) {
        return schema.type() == SchemaType.PROTOBUF
                ? ProtobufSchema.source(schema.text())
                : schema.text();
    }

    private static boolean maySee(String name, Rights rights) {
        return rights.allow(
                Operation.DESCRIBE, SubjectName.resourceTypeOf(name), SubjectName.resourceOf(name));
    }

    private static <T> T ifAllowed(String name, Rights rights, Supplier<T> request) {
        if (!maySee(name, rights)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "the subject needs the right to describe the topic '"
                            + SubjectName.resourceOf(name)
                            + "'");
        }
        try {
            return request.get();
        } catch (RegistryException e) {
            throw new RefusedException(
                    e.status() == 404 ? Reason.UNKNOWN_RESOURCE : Reason.INVALID_REQUEST,
                    String.valueOf(e.getMessage()));
        }
    }
}
