// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.lake.Clients;
import io.mortise.lake.ConnectionSettings;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector.RetainedClear;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import software.amazon.awssdk.services.s3.S3Client;

import java.util.ArrayList;
import java.util.List;

/** A processor that stores values in S3 under their SHA-256, and emits references to them. */
final class OffloadProcessor implements ProcessorConnector {
    private static final String OBJECTS = "Objects";

    @Override
    public String name() {
        return "offload";
    }

    @Override
    public String description() {
        return "Stores large values in S3, and writes references to a topic.";
    }

    @Override
    public List<Setting> settings() {
        return ConnectionSettings.and(
                Setting.text("output.topic", "The topic that receives the references.")
                        .need()
                        .in(OBJECTS),
                Setting.text("object.prefix", "The text before the hash in an object's name.")
                        .in(OBJECTS),
                Setting.text("content.type", "The type of records without a content-type header.")
                        .orElse("application/octet-stream")
                        .in(OBJECTS),
                Setting.integer("min.bytes", "A shorter value is emitted unchanged.")
                        .between(0, Integer.MAX_VALUE)
                        .orElse("0")
                        .in(OBJECTS));
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(ConnectionSettings.faults(settings));
        String prefix = settings.text("object.prefix");
        if (!prefix.matches("[a-zA-Z0-9._=/-]{0,190}")
                || ("/" + prefix).matches(".*/[.]{0,2}/.*")) {
            faults.add(
                    new SettingFault(
                            "object.prefix",
                            "must be a relative path like images/, of up to 190 characters of"
                                    + " [a-zA-Z0-9._=/-]"));
        }
        if (!ObjectReference.isMediaType(settings.text("content.type"))) {
            faults.add(new SettingFault("content.type", "must be a media type like image/jpeg"));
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
    public boolean emitsEveryRecord(Settings settings) {
        return true;
    }

    @Override
    public List<String> outputs(Settings settings) {
        return List.of(settings.text("output.topic"));
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return RetainedClear.SKIP;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new OffloadTask(context);
    }

    @Override
    public List<RecordPreview> preview(TaskContext context, List<SinkRecord> records) {
        return records.stream().map(it -> preview(context.settings(), it)).toList();
    }

    private static RecordPreview preview(Settings settings, SinkRecord record) {
        String topic = settings.text("output.topic");
        try {
            ObjectReference reference = ObjectReference.of(settings, record);
            return reference == null
                    ? new RecordPreview("emit", topic, "", "unchanged")
                    : new RecordPreview("emit", topic, reference.json(), "");
        } catch (IllegalArgumentException e) {
            return RecordPreview.rejected(String.valueOf(e.getMessage()));
        }
    }
}
