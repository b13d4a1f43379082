// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.record;

import io.mortise.spi.record.Header;

import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.ConverterConfig;
import org.apache.kafka.connect.storage.ConverterType;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The key, value and header converters of a connector. */
public final class Converters {
    private static final String KEY = "key.converter";
    private static final String VALUE = "value.converter";
    private static final String HEADER = "header.converter";

    /** Kafka Connect's default for this setting turns NULL into the column's default value. */
    static final String REPLACE_NULL = "replace.null.with.default";

    /** The settings that name converters. */
    public static final List<String> SETTINGS = List.of(KEY, VALUE, HEADER);

    private final Converter key;
    private final Converter value;
    private final HeaderConverter header;

    private Converters(Converter key, Converter value, HeaderConverter header) {
        this.key = key;
        this.value = value;
        this.header = header;
    }

    /**
     * Creates and configures the converters.
     *
     * @throws ConfigException if a class is missing or rejects its settings
     */
    public static Converters of(Parts parts) {
        return new Converters(
                converter(parts, KEY, true), converter(parts, VALUE, false), header(parts));
    }

    private static Converter converter(Parts parts, String setting, boolean key) {
        boolean named = !parts.config().getOrDefault(setting, "").isBlank();
        Converter converter =
                named ? parts.make(setting, Converter.class) : parts.keep(new PlainConverter());
        Map<String, Object> settings = parts.below(setting);
        settings.putIfAbsent(REPLACE_NULL, "false");
        converter.configure(settings, key);
        return converter;
    }

    private static HeaderConverter header(Parts parts) {
        boolean named = !parts.config().getOrDefault(HEADER, "").isBlank();
        HeaderConverter converter =
                named
                        ? parts.make(HEADER, HeaderConverter.class)
                        : parts.keep(new SimpleHeaderConverter());
        Map<String, Object> settings = parts.below(HEADER);
        settings.put(ConverterConfig.TYPE_CONFIG, ConverterType.HEADER.getName());
        converter.configure(settings);
        return converter;
    }

    /** Converts a record that was read from a topic. */
    public SinkRecord toConnect(Consumed record) {
        String topic = record.topic();
        SchemaAndValue keyData = key.toConnectData(topic, record.headers(), record.key());
        SchemaAndValue valueData = value.toConnectData(topic, record.headers(), record.value());
        var headers = new ConnectHeaders();
        for (var each : record.headers()) {
            headers.add(each.key(), header.toConnectHeader(topic, each.key(), each.value()));
        }
        return new SinkRecord(
                topic,
                record.partition(),
                keyData.schema(),
                keyData.value(),
                valueData.schema(),
                valueData.value(),
                record.offset(),
                record.timestamp() < 0 ? null : record.timestamp(),
                record.timestampType(),
                headers);
    }

    /**
     * Converts a record for writing to a topic.
     *
     * @param position the source position to commit with the record
     */
    public io.mortise.spi.connector.SourceRecord fromConnect(
            SourceRecord record, io.mortise.spi.connector.@Nullable SourcePosition position) {
        String topic = record.topic();
        if (topic == null) {
            throw new DataException("the connector produced a record without a topic");
        }
        var converted = new RecordHeaders();
        for (var each : record.headers()) {
            converted.add(
                    each.key(),
                    header.fromConnectHeader(topic, each.key(), each.schema(), each.value()));
        }
        fillSnapshotFlag(record.value());
        byte[] keyBytes = key.fromConnectData(topic, converted, record.keySchema(), record.key());
        byte[] valueBytes =
                value.fromConnectData(topic, converted, record.valueSchema(), record.value());
        List<Header> headers = new ArrayList<>();
        converted.forEach(each -> headers.add(new Header(each.key(), each.value())));
        return new io.mortise.spi.connector.SourceRecord(
                topic,
                record.kafkaPartition() == null ? -1 : record.kafkaPartition(),
                record.timestamp() == null ? -1 : record.timestamp(),
                keyBytes,
                valueBytes,
                headers,
                position);
    }

    /** Validates the converter that {@code setting} names by creating and configuring it. */
    public static void check(Parts parts, String setting) {
        if (setting.equals(HEADER)) {
            header(parts);
        } else {
            converter(parts, setting, setting.equals(KEY));
        }
    }

    /**
     * Debezium leaves {@code source.snapshot} unset, and relies on a converter that replaces null
     * with the default.
     */
    private static void fillSnapshotFlag(@Nullable Object value) {
        if (value instanceof Struct change
                && change.schema().field("source") != null
                && change.get("source") instanceof Struct source
                && String.valueOf(source.schema().name()).startsWith("io.debezium.")
                && source.schema().field("snapshot") != null) {
            source.put("snapshot", source.get("snapshot"));
        }
    }
}
