// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.UnsupportedHeaders;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Publishes records to an exchange or a queue. */
final class AmqpSink implements SinkConnector {
    static final String UNROUTABLE = "unroutable";

    private static final String GROUP = "Messages";

    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Publishes records to an exchange or a queue of RabbitMQ.";
    }

    @Override
    public List<Setting> settings() {
        List<Setting> settings = new ArrayList<>(Endpoint.settings());
        settings.add(
                Setting.text(
                                Destination.EXCHANGE,
                                "The existing exchange to publish to. Default: amq.topic.")
                        .in(GROUP));
        settings.add(
                Setting.text(
                                Destination.ROUTING_KEY,
                                "The routing key, which may contain ${topic}, ${key} "
                                        + "and ${header.NAME}. Default: ${address}, the topic "
                                        + "followed by the key.")
                        .in(GROUP));
        settings.add(
                Setting.text(
                                Destination.QUEUE,
                                "An existing queue to publish to instead of an exchange. It takes"
                                        + " the placeholders of routing.key.")
                        .in(GROUP));
        settings.add(
                Setting.text(
                                UNROUTABLE,
                                "How to handle a message that reaches no queue: retry"
                                        + " it, reject it according to errors.tolerance, or "
                                        + "drop it.")
                        .oneOf("retry", "reject", "drop")
                        .orElse("retry")
                        .in(GROUP));
        settings.add(UnsupportedHeaders.SETTING.in(GROUP));
        return settings;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(Endpoint.faults(settings));
        faults.addAll(Destination.faults(settings));
        return faults;
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        try (var connection = new RabbitConnection(context)) {
            Destination.of(context.settings()).find(connection.openChannel());
        } catch (IOException | ShutdownSignalException e) {
            throw Failures.explain(e);
        }
    }

    @Override
    public boolean needsOffsetOrder(Settings settings) {
        return false;
    }

    @Override
    public boolean forwardsMessages(Settings settings) {
        return true;
    }

    @Override
    public boolean needsAmqpProperties(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new AmqpSinkTask(context);
    }
}
