// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import java.util.ArrayList;
import java.util.List;

/** Copies a stream of Amazon Kinesis to a topic. */
public final class KinesisSource implements SourceConnector {
    static final String STREAM = "stream";

    @Override
    public String name() {
        return "kinesis";
    }

    @Override
    public String description() {
        return "Copies a stream of Amazon Kinesis to a topic.";
    }

    @Override
    public List<Setting> settings() {
        return AwsSettings.with(Setting.text(STREAM, "name of the stream").need());
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(AwsSettings.faults(settings));
        if (!settings.text(STREAM).matches("[\\w.-]{1,128}")) {
            faults.add(new SettingFault(STREAM, "must be the name of a stream, not its ARN"));
        }
        return faults;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        try (var client = new AwsClient(context, AwsClient.Service.KINESIS)) {
            new KinesisStream(client, context.settings().text(STREAM)).describe();
        }
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new KinesisTask(context);
    }

    /** The sequence number of each record is committed with it. */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
