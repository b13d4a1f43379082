// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats;

import static io.mortise.formats.FormatTesting.converter;
import static io.mortise.formats.FormatTesting.fromJson;
import static io.mortise.formats.FormatTesting.toJson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.connector.RecordFormat;

import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;

class AvroFormatTest {
    private static final String SCHEMA =
            """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"},
              {"name": "price", "type": {"type": "bytes", "logicalType": "decimal",
                                         "precision": 12, "scale": 3}},
              {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
              {"name": "day", "type": {"type": "int", "logicalType": "date"}},
              {"name": "state", "type": {"type": "enum", "name": "State",
                                         "symbols": ["NEW", "PAID"]}, "default": "NEW"},
              {"name": "note", "type": ["null", "string"], "default": null},
              {"name": "size", "type": ["int", "string", "double"], "default": 3},
              {"name": "tags", "type": {"type": "array", "items": "string"}, "default": ["a"]},
              {"name": "counts", "type": {"type": "map", "values": "long"}, "default": {}},
              {"name": "raw", "type": "bytes", "default": "\\u00ff"}
            ]}\
            """;

    private static final String JSON =
            "{\"id\":9007199254740993,\"price\":12.340,\"at\":\"2026-12-23T10:15:30.000123Z\","
                    + "\"day\":\"2026-12-23\",\"state\":\"PAID\",\"note\":\"n\",\"size\":1.5,"
                    + "\"tags\":[\"x\",\"y\"],\"counts\":{\"c\":-1},\"raw\":\"AQI=\"}";

    private final Schema schema = new Schema.Parser().parse(SCHEMA);
    private final RecordFormat.Converter converter = converter("avro", Map.of("schema", SCHEMA));

    private byte[] written(GenericRecord record) throws IOException {
        var out = new ByteArrayOutputStream();
        BinaryEncoder encoder = EncoderFactory.get().binaryEncoder(out, null);
        new GenericDatumWriter<GenericRecord>(schema).write(record, encoder);
        encoder.flush();
        return out.toByteArray();
    }

    private GenericRecord read(byte[] bytes) throws IOException {
        return new GenericDatumReader<GenericRecord>(schema)
                .read(null, DecoderFactory.get().binaryDecoder(bytes, null));
    }

    private GenericRecord record() {
        return new GenericRecordBuilder(schema)
                .set("id", 9007199254740993L)
                .set(
                        "price",
                        new Conversions.DecimalConversion()
                                .toBytes(
                                        new BigDecimal("12.340"),
                                        null,
                                        schema.getField("price").schema().getLogicalType()))
                .set("at", 1_798_020_930_000_123L)
                .set("day", 20_810)
                .set("state", new GenericData.EnumSymbol(schema, "PAID"))
                .set("note", "n")
                .set("size", 1.5)
                .set("tags", List.of("x", "y"))
                .set("counts", Map.of("c", -1L))
                .set("raw", ByteBuffer.wrap(new byte[] {1, 2}))
                .build();
    }

    /** What Avro's own library writes and reads. */
    @Test
    void readsAndWritesWhatTheLibraryDoes() throws IOException {
        assertThat(toJson(converter, written(record()))).isEqualTo(JSON);
        assertThat(read(fromJson(converter, JSON)).toString()).isEqualTo(record().toString());
    }

    @Test
    void fillsInDefaults() throws IOException {
        GenericRecord read =
                read(fromJson(converter, "{\"id\":1,\"price\":\"-5\",\"at\":0,\"day\":0}"));
        assertThat(toJson(converter, written(read)))
                .isEqualTo(
                        "{\"id\":1,\"price\":-5.000,\"at\":\"1970-01-01T00:00:00Z\","
                                + "\"day\":\"1970-01-01\",\"state\":\"NEW\",\"note\":null,"
                                + "\"size\":3,\"tags\":[\"a\"],\"counts\":{},\"raw\":\"/w==\"}");
    }

    @Test
    void refusesWhatWouldBeLost() {
        assertRefused("\"price\":12.3401", "price is 12.3401 and not a decimal(12,3)");
        assertRefused("\"price\":1000000000", "price is 1000000000 and not a decimal(12,3)");
        assertRefused("\"price\":1,\"at\":\"2026-12-23T10:15:30.0000001Z\"", "too many digits");
        assertRefused("\"price\":1,\"colour\":1", "has no field colour");
        assertRefused("\"price\":1,\"state\":\"GONE\"", "state is \"GONE\"");
        assertThatThrownBy(() -> fromJson(converter, "{\"id\":1.5,\"price\":1}"))
                .hasMessageContaining("id is 1.5");
        assertThatThrownBy(() -> fromJson(converter, "{\"id\":1}"))
                .hasMessageContaining("price is missing");
    }

    private void assertRefused(String fields, String message) {
        String defaults =
                (fields.contains("\"at\"") ? "" : "\"at\":0,") + "\"day\":0,\"id\":1," + fields;
        assertThatThrownBy(() -> fromJson(converter, "{" + defaults + "}"))
                .hasMessageContaining(message);
    }

    /** Damage is named, whatever it says about lengths. */
    @Test
    void damageIsRefused() throws IOException {
        byte[] good = written(record());
        var random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = good.clone();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(converter.toJson(bytes)).isNotEmpty();
            } catch (IllegalArgumentException refused) {
                assertThat(refused)
                        .message()
                        .startsWith("the value does not match the Avro schema: ");
            }
        }
    }

    @Test
    void knowsThePrefixOfARegistry() throws IOException {
        byte[] plain = written(record());
        byte[] prefixed =
                ByteBuffer.allocate(plain.length + 5).put((byte) 0).putInt(77).put(plain).array();
        assertThatThrownBy(() -> converter.toJson(prefixed))
                .hasMessageContaining("Confluent schema registry ID 77: if so, set schema.id");
        RecordFormat.Converter of77 =
                converter("avro", Map.of("schema", SCHEMA, "schema.id", "77"));
        assertThat(toJson(of77, prefixed)).isEqualTo(JSON);
        assertThat(fromJson(of77, JSON)).isEqualTo(prefixed);
        assertThatThrownBy(() -> of77.toJson(plain)).hasMessageContaining("schema");
    }

    @Test
    void takesTheDatesOfChangeCapture() throws IOException {
        assertThat(
                        read(fromJson(converter, JSON.replace("2026-12-23\"", "2026-12-23Z\"")))
                                .get("day"))
                .isEqualTo(20_810);
    }
}
