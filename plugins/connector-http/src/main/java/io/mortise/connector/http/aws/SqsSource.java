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
import java.util.Map;

/** Moves the messages of a queue of Amazon SQS to a topic. */
public final class SqsSource implements SourceConnector {
    static final String QUEUE = "queue.url";
    static final String VISIBILITY = "visibility.timeout.seconds";

    private final UnstoredPolls unstored = new UnstoredPolls();

    @Override
    public String name() {
        return "sqs";
    }

    @Override
    public String description() {
        return "Moves the messages of a queue of Amazon SQS to a topic.";
    }

    @Override
    public List<Setting> settings() {
        return AwsSettings.with(
                Setting.text(
                                QUEUE,
                                "URL of the queue, which only names it: requests go to the"
                                        + " endpoint")
                        .need(),
                Setting.integer(
                                VISIBILITY,
                                "time after which SQS delivers a message again if the broker has"
                                        + " not stored it")
                        .between(1, 43_200)
                        .orElse("60"));
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(AwsSettings.faults(settings));
        if (!settings.text(QUEUE).matches("https?://[^/\\s]+/\\S+")) {
            faults.add(
                    new SettingFault(
                            QUEUE, "must be like https://sqs.REGION.amazonaws.com/ACCOUNT/NAME"));
        }
        return faults;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        try (var client = new AwsClient(context, AwsClient.Service.SQS)) {
            client.call(
                    "GetQueueAttributes",
                    Map.of(
                            "QueueUrl",
                            context.settings().text(QUEUE),
                            "AttributeNames",
                            List.of("QueueArn")));
        }
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new SqsTask(context, unstored);
    }

    @Override
    public int tasks(Settings settings, int maxTasks) {
        return maxTasks;
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
