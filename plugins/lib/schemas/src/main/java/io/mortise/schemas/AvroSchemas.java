// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;

/** Parses Avro schemas. The methods throw {@link IllegalArgumentException} for an invalid one. */
public final class AvroSchemas {
    private AvroSchemas() {}

    /** Parses a schema after its references. */
    public static Schema parse(Schema.Parser parser, RegisteredSchema schema) {
        schema.references().values().stream().distinct().forEach(it -> parse(parser, it));
        return parse(parser, schema.text());
    }

    public static Schema parse(Schema.Parser parser, String text) {
        try {
            if (text.stripLeading().startsWith("\"")) {
                // The library reports an unknown type by its name only within another schema.
                return parser.parse(
                                "{\"type\": \"array\", \"items\": "
                                        + FormatJson.read(text.getBytes(UTF_8))
                                        + "}")
                        .getElementType();
            }
            return parser.parse(text);
        } catch (AvroRuntimeException e) {
            throw new IllegalArgumentException(
                    "schema is not a valid Avro schema: " + e.getMessage(), e);
        }
    }
}
