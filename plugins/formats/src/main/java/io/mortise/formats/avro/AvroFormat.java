// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats.avro;

import io.mortise.formats.wire.FormatJson;
import io.mortise.formats.wire.RegistryPrefix;
import io.mortise.spi.connector.RecordFormat;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/** Avro's binary encoding of one schema. */
public final class AvroFormat implements RecordFormat {
    @Override
    public String name() {
        return "avro";
    }

    @Override
    public String description() {
        return "Avro's binary encoding, defined by a schema.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.text(
                                "schema",
                                "the schema as JSON; ${file:order.avsc} reads it from a file")
                        .need(),
                RegistryPrefix.setting());
    }

    @Override
    public Converter converter(Settings settings) {
        Schema schema;
        try {
            schema = new Schema.Parser().parse(settings.text("schema"));
        } catch (AvroRuntimeException e) {
            throw new IllegalArgumentException(
                    "schema is not a valid Avro schema: " + e.getMessage(), e);
        }
        RegistryPrefix prefix = RegistryPrefix.of(settings);
        var encoder = new AvroEncoder();
        return new Converter() {
            @Override
            public byte[] toJson(byte[] bytes) {
                ByteBuffer value = prefix.stripPrefix(bytes);
                try {
                    return FormatJson.write(new AvroDecoder(value).all(schema));
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException(
                            "the value does not match the Avro schema: "
                                    + e.getMessage()
                                    + prefix.hint(bytes),
                            e);
                }
            }

            @Override
            public byte[] fromJson(byte[] json) {
                var out = new ByteArrayOutputStream();
                out.writeBytes(prefix.bytes());
                encoder.write(schema, FormatJson.read(json), "", out);
                return out.toByteArray();
            }
        };
    }
}
