// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.lake.Clients;
import io.mortise.lake.ConnectionSettings;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import software.amazon.awssdk.services.s3.S3Client;

import java.util.ArrayList;
import java.util.List;

/**
 * A sink connector that collects the records of each partition into S3 objects. Object names are
 * deterministic, which makes repeated writes idempotent.
 */
final class S3Sink implements SinkConnector {
    private static final String OBJECTS = "Objects";

    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Writes records to objects in S3, as JSON lines, CSV or Parquet.";
    }

    @Override
    public List<Setting> settings() {
        return ConnectionSettings.and(
                Setting.text(
                                "object.name",
                                "The name pattern: ${topic}, ${partition} and"
                                        + " ${offset} of the first record, and its time (UTC)"
                                        + " as ${yyyy}, ${MM}, ${dd}, ${HH}. The extension is"
                                        + " appended.")
                        .orElse(ObjectName.DEFAULT)
                        .in(OBJECTS),
                Setting.text(
                                "object.format",
                                "json: one value per line; envelope: a line with"
                                        + " topic, partition, offset, timestamp, key, headers"
                                        + " and value; csv: the fields listed in csv.columns;"
                                        + " parquet: typed columns.")
                        .oneOf("json", "envelope", "csv", "parquet")
                        .orElse("json")
                        .in(OBJECTS),
                Setting.list("csv.columns", "The fields of the value, in column order.")
                        .onlyIf("object.format=csv")
                        .in(OBJECTS),
                Setting.list(
                                ParquetFormat.COLUMNS,
                                "The fields of the value as NAME:TYPE; default: the"
                                        + " value as bytes.")
                        .onlyIf("object.format=parquet")
                        .in(OBJECTS),
                Setting.text("object.compression", "The codec for whole objects or Parquet pages.")
                        .oneOf("none", "gzip", "snappy", "zstd")
                        .orElse("none")
                        .in(OBJECTS),
                Setting.integer(
                                "object.max.records",
                                "The record count at which an object is written.")
                        .between(1, 10_000_000)
                        .orElse("100000")
                        .in(OBJECTS),
                Setting.integer(
                                "object.max.bytes",
                                "The size before compression at which an object is written.")
                        .between(1, 64 << 20)
                        .orElse("16777216")
                        .in(OBJECTS),
                Setting.integer(
                                "object.max.age.ms",
                                "The time after its first record at which an object is written.")
                        .between(0, 86_400_000)
                        .orElse("60000")
                        .in(OBJECTS));
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        String name = ObjectName.fault(settings.text("object.name"));
        if (!name.isEmpty()) {
            faults.add(new SettingFault("object.name", name));
        }
        faults.addAll(ConnectionSettings.faults(settings));
        boolean csv = settings.text("object.format").equals("csv");
        if (csv && settings.list("csv.columns").isEmpty()) {
            faults.add(
                    new SettingFault("csv.columns", "must list fields when object.format is csv"));
        }
        if (settings.text("object.format").equals("parquet")) {
            try {
                ParquetFormat.parseColumns(settings.text(ParquetFormat.COLUMNS));
            } catch (IllegalArgumentException e) {
                faults.add(new SettingFault(ParquetFormat.COLUMNS, String.valueOf(e.getMessage())));
            }
        } else if (List.of("snappy", "zstd").contains(settings.text("object.compression"))) {
            faults.add(
                    new SettingFault(
                            "object.compression", "must be none or gzip, except for parquet"));
        }
        return faults;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        try (S3Client client = Clients.open(context.settings())) {
            Clients.findBucket(client, context.settings().text("bucket"));
        }
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    @Override
    public RecordIdentity recordIdentity(Settings settings) {
        return RecordIdentity.OFFSET_AND_BRANCH;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new S3SinkTask(context);
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return takesAnyValue(settings) ? RetainedClear.DELIVER : RetainedClear.SKIP;
    }

    @Override
    public boolean needsJson(Settings settings) {
        return !takesAnyValue(settings);
    }

    private static boolean takesAnyValue(Settings settings) {
        String format = settings.text("object.format");
        return format.equals("envelope")
                || (format.equals("parquet") && !settings.has(ParquetFormat.COLUMNS));
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
