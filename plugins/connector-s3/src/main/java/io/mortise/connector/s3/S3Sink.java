// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TrustedCertificates;

import software.amazon.awssdk.services.s3.S3Client;

import java.util.ArrayList;
import java.util.List;

/**
 * A sink connector that collects the records of each partition into S3 objects. Object names are
 * deterministic, which makes repeated writes idempotent.
 */
final class S3Sink implements SinkConnector {
    private static final String CONNECTION = "Connection";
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
        return List.of(
                Setting.text("bucket", "An existing bucket.").need().in(CONNECTION),
                Setting.text(
                                "endpoint",
                                "http://HOST:PORT of an S3-compatible store such as MinIO.")
                        .in(CONNECTION),
                Setting.text("region", "The region of the bucket.")
                        .orElse("us-east-1")
                        .in(CONNECTION),
                Setting.text("access.key.id", "The access key ID.").need().in(CONNECTION),
                Setting.text("secret.access.key", "The secret access key.")
                        .need()
                        .hidden()
                        .in(CONNECTION),
                Setting.text("session.token", "The token of temporary credentials.")
                        .hidden()
                        .in(CONNECTION),
                Setting.text(
                                "addressing",
                                "Whether the bucket name is sent in the path or the"
                                        + " host name; auto uses the path if an endpoint is"
                                        + " set.")
                        .oneOf("auto", "path", "host")
                        .orElse("auto")
                        .in(CONNECTION),
                TrustedCertificates.SETTING,
                Setting.integer(Clients.TIMEOUT, "The time limit of a request, without its upload.")
                        .between(1, 3_600_000)
                        .orElse("30000")
                        .in(CONNECTION),
                Setting.integer(Clients.MIN_RATE, "An upload that is slower than this is retried.")
                        .between(1, 1 << 30)
                        .orElse("8192")
                        .in(CONNECTION),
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
                                ParquetColumn.SETTING,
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
        String endpoint = Clients.fault(settings.text("endpoint"));
        if (!endpoint.isEmpty()) {
            faults.add(new SettingFault("endpoint", endpoint));
        }
        boolean csv = settings.text("object.format").equals("csv");
        if (csv && settings.list("csv.columns").isEmpty()) {
            faults.add(
                    new SettingFault("csv.columns", "must list fields when object.format is csv"));
        }
        if (settings.text("object.format").equals("parquet")) {
            try {
                ParquetColumn.parse(settings.text(ParquetColumn.SETTING));
            } catch (IllegalArgumentException e) {
                faults.add(new SettingFault(ParquetColumn.SETTING, String.valueOf(e.getMessage())));
            }
        } else if (List.of("snappy", "zstd").contains(settings.text("object.compression"))) {
            faults.add(
                    new SettingFault(
                            "object.compression", "must be none or gzip, except for parquet"));
        }
        faults.addAll(
                TrustedCertificates.faults(
                        settings, !settings.text("endpoint").startsWith("http:")));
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
    public SinkTask task(TaskContext context) {
        return new S3SinkTask(context);
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        String format = settings.text("object.format");
        boolean takesAnyValue =
                format.equals("envelope")
                        || (format.equals("parquet") && !settings.has(ParquetColumn.SETTING));
        return takesAnyValue ? RetainedClear.DELIVER : RetainedClear.SKIP;
    }
}
