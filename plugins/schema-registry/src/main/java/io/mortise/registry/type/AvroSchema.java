// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.type;

import io.mortise.schemas.AvroSchemas;
import io.mortise.schemas.FormatJson;
import io.mortise.schemas.RegisteredSchema;
import io.mortise.schemas.avro.AvroDecoder;

import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** An Avro schema. Its compatibility is that of Avro's rules for resolving schemas. */
record AvroSchema(String text, Schema schema) implements ParsedSchema {
    private static final int MAX_DECODED_VALUES = 500_000;

    static AvroSchema parse(RegisteredSchema source) {
        String text = Json.read(source.text()).toString();
        // Confluent's registry accepts invalid names and defaults, so existing schemas have them.
        var parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        return new AvroSchema(text, AvroSchemas.parse(parser, source));
    }

    /** Avro's own canonical form would drop defaults and logical types. */
    @Override
    public String exactForm() {
        return schema.toString();
    }

    @Override
    public String normalForm() {
        return Json.sorted(Json.read(exactForm()));
    }

    @Override
    public ValueReader reader(LongSupplier nanoTime) {
        return new ValueReader() {
            @Override
            public byte[] toJson(ByteBuffer value) {
                return FormatJson.write(
                        new AvroDecoder(value).limitedTo(MAX_DECODED_VALUES).allAfterId(schema));
            }

            @Override
            public void check(ByteBuffer value, LongConsumer steps) {
                var decoder = new AvroDecoder(value);
                try {
                    decoder.check(schema);
                } finally {
                    steps.accept(decoder.valuesRead());
                }
            }
        };
    }

    @Override
    public List<String> faultsReading(ParsedSchema other) {
        if (!(other instanceof AvroSchema(_, Schema writer))) {
            return List.of("the schemas are of different types");
        }
        List<String> faults = new ArrayList<>();
        for (var it :
                SchemaCompatibility.checkReaderWriterCompatibility(schema, writer)
                        .getResult()
                        .getIncompatibilities()) {
            faults.add("%s at %s: %s".formatted(it.getType(), it.getLocation(), it.getMessage()));
        }
        if (faults.isEmpty()) {
            new Meanings(faults, new HashSet<>()).compare(schema, writer, "/");
        }
        return faults;
    }

    /**
     * Finds the changes that Avro's check accepts, but that give a reader other values or none.
     *
     * @param seen the names of the pairs of records that were compared
     */
    private record Meanings(List<String> faults, Set<List<String>> seen) {
        void compare(Schema reader, Schema writer, String path) {
            if (writer.isUnion()) {
                writer.getTypes().forEach(it -> compare(reader, it, path));
            } else if (reader.isUnion()) {
                reader.getTypes().stream()
                        .filter(it -> it.getFullName().equals(writer.getFullName()))
                        .forEach(it -> compare(it, writer, path));
            } else if (reader.getType() == Schema.Type.ARRAY) {
                compare(reader.getElementType(), writer.getElementType(), path);
            } else if (reader.getType() == Schema.Type.MAP) {
                compare(reader.getValueType(), writer.getValueType(), path);
            } else if (reader.getType() != Schema.Type.RECORD) {
                compareLogicalTypes(reader.getLogicalType(), writer.getLogicalType(), path);
            } else if (seen.add(List.of(reader.getFullName(), writer.getFullName()))) {
                for (Schema.Field field : reader.getFields()) {
                    Schema.Field written = SchemaCompatibility.lookupWriterField(writer, field);
                    if (written != null) {
                        compare(field.schema(), written.schema(), path + field.name() + "/");
                    }
                }
            }
        }

        private void compareLogicalTypes(
                @Nullable LogicalType read, @Nullable LogicalType written, String path) {
            if (read == null || written == null) {
                return;
            }
            boolean same =
                    read instanceof LogicalTypes.Decimal to
                                    && written instanceof LogicalTypes.Decimal from
                            ? to.getScale() == from.getScale()
                                    && to.getPrecision() >= from.getPrecision()
                            : read.getName().equals(written.getName());
            if (!same) {
                faults.add(
                        "LOGICAL_TYPE_MISMATCH at %s: a %s of the writer would be misread as %s"
                                .formatted(path, written.getName(), read.getName()));
            }
        }
    }
}
