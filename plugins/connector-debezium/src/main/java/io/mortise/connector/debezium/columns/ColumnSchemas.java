// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldType.Kind;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;

import java.util.Map;

/** Builds the schemas of converted columns, which carry the column's type as parameters. */
public final class ColumnSchemas {
    /** The name of a schema whose strings are JSON that is written without quotes. */
    public static final String LITERAL = "io.mortise.JsonLiteral";

    private static final String KIND = "mortise.kind";
    private static final String PRECISION = "mortise.precision";
    private static final String SCALE = "mortise.scale";
    private static final String ARRAY = "mortise.array";

    private ColumnSchemas() {}

    static SchemaBuilder literal(FieldType type) {
        return typed(SchemaBuilder.string().name(LITERAL), type.kind())
                .parameter(PRECISION, Integer.toString(type.precision()))
                .parameter(SCALE, Integer.toString(type.scale()))
                .parameter(ARRAY, Boolean.toString(type.array()));
    }

    static SchemaBuilder typed(SchemaBuilder schema, Kind kind) {
        return schema.parameter(KIND, kind.name());
    }

    /** Returns the type of a converted column, or null for a schema of Debezium's own. */
    public static @Nullable FieldType typeOf(Schema schema) {
        Map<String, String> parameters = schema.parameters();
        if (parameters == null || !parameters.containsKey(KIND)) {
            return null;
        }
        return new FieldType(
                Kind.valueOf(parameters.get(KIND)),
                Integer.parseInt(parameters.getOrDefault(PRECISION, "0")),
                Integer.parseInt(parameters.getOrDefault(SCALE, "0")),
                Boolean.parseBoolean(parameters.get(ARRAY)),
                false);
    }
}
