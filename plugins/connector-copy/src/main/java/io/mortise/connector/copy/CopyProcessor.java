// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.copy;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RecordProcessor;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import java.util.List;

/** Emits each record as the broker's filters, formats and transforms have left it. */
final class CopyProcessor implements ProcessorConnector {
    private static final String OUTPUT = "output.topic";

    @Override
    public String name() {
        return "copy";
    }

    @Override
    public String description() {
        return "Filters, decodes and transforms records from topic to topic.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(Setting.text(OUTPUT, "The topic that receives the records.").need());
    }

    @Override
    public boolean emitsEveryRecord(Settings settings) {
        return true;
    }

    @Override
    public List<String> outputs(Settings settings) {
        return List.of(settings.text(OUTPUT));
    }

    @Override
    public boolean forwardsMessages(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        Output output = context.output();
        String topic = context.settings().text(OUTPUT);
        return new RecordProcessor(context) {
            @Override
            protected void process(SinkRecord record) {
                output.emit(
                        new SourceRecord(
                                topic,
                                -1,
                                record.timestampMillis(),
                                record.key(),
                                record.value(),
                                record.headers(),
                                null));
            }
        };
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
