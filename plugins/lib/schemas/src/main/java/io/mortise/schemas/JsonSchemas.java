// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.DefaultDialectRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.regex.JDKRegularExpressionFactory;
import com.networknt.schema.regex.RegularExpressionFactory;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Compiles JSON schemas. */
public final class JsonSchemas {
    /**
     * The JDK's engine. It needs quadratic time to compile a pattern that begins with a long
     * literal, so each gets a first alternative that never matches.
     */
    private static final RegularExpressionFactory JDK_PATTERNS =
            regex ->
                    JDKRegularExpressionFactory.getInstance().getRegularExpression("(?!)|" + regex);

    /** The library's own dialects would log and remember each unknown keyword. */
    private static final List<Dialect> DIALECTS =
            Stream.of(
                            Dialects.getDraft4(),
                            Dialects.getDraft6(),
                            Dialects.getDraft7(),
                            Dialects.getDraft201909(),
                            Dialects.getDraft202012())
                    .map(
                            it ->
                                    Dialect.builder(it)
                                            .unknownKeywordFactory(
                                                    (name, _) -> new AnnotationKeyword(name))
                                            .keyword(new UniqueItems())
                                            .formats(StringFormats::correct)
                                            .build())
                    .toList();

    /** Has the meta-schemas that the library ships. */
    private static final SchemaRegistry META =
            SchemaRegistry.withDefaultDialect(
                    SpecificationVersion.DRAFT_7,
                    it ->
                            it.dialectRegistry(new DefaultDialectRegistry(DIALECTS))
                                    .schemaRegistryConfig(configWith(JDK_PATTERNS)));

    private JsonSchemas() {}

    /** Returns the schema that all schemas of a draft must fit. */
    public static Schema metaSchema(SpecificationVersion draft) {
        return META.getSchema(SchemaLocation.of(draft.getDialectId()));
    }

    private static SchemaRegistryConfig configWith(RegularExpressionFactory patterns) {
        return SchemaRegistryConfig.builder().regularExpressionFactory(patterns).build();
    }

    /**
     * Compiles a schema that refers only to the given ones: nothing is fetched.
     *
     * @param dialect applies unless the schema names its own
     * @throws IllegalArgumentException if the schema is invalid
     */
    public static Schema compile(
            JsonNode schema, Map<String, String> references, SpecificationVersion dialect) {
        return compile(schema, references, dialect, JDK_PATTERNS);
    }

    /** Like the other overload, with the given engine for patterns. */
    public static Schema compile(
            JsonNode schema,
            Map<String, String> references,
            SpecificationVersion dialect,
            RegularExpressionFactory patterns) {
        SchemaRegistryConfig config = configWith(patterns);
        try {
            Schema compiled =
                    SchemaRegistry.withDefaultDialect(
                                    dialect,
                                    it -> restrict(it.schemaRegistryConfig(config), references))
                            .getSchema(schema);
            compiled.initializeValidators();
            return compiled;
        } catch (SchemaException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static void restrict(SchemaRegistry.Builder registry, Map<String, String> references) {
        registry.dialectRegistry(new DefaultDialectRegistry(DIALECTS))
                .schemas(address -> resolve(address, references))
                .schemaLoader(it -> it.block(iri -> resolve(iri.toString(), references) == null));
    }

    /** Returns the reference whose name is the longest ending of an address, or null. */
    public static @Nullable String resolve(String address, Map<String, String> references) {
        return references.keySet().stream()
                .filter(name -> address.equals(name) || address.endsWith("/" + name))
                .max(Comparator.comparingInt(String::length))
                .map(references::get)
                .orElse(null);
    }
}
