// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.UnsupportedHeaders;

import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttException;

import java.util.ArrayList;
import java.util.List;

/** Publishes records to a remote MQTT broker. */
final class MqttSink implements SinkConnector {
    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Publishes records to topics of another MQTT broker.";
    }

    @Override
    public List<Setting> settings() {
        List<Setting> settings = new ArrayList<>(Remote.settings());
        settings.add(
                Setting.text(
                                Remote.QOS,
                                "The QoS of published messages: 1 (at least once) or 2 (exactly"
                                        + " once on the wire).")
                        .oneOf("1", "2")
                        .orElse("1")
                        .in("Messages"));
        settings.add(
                Setting.flag(Remote.RETAIN, "Keeps the retain flag of each message.")
                        .orElse("true")
                        .in("Messages"));
        settings.add(UnsupportedHeaders.SETTING.in("Messages"));
        return settings;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return Remote.faults(settings);
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        test(context, "-test");
    }

    static void test(TaskContext context, String suffix) throws Exception {
        try {
            var client =
                    Remote.client(context.settings(), "mortise-" + context.connector() + suffix);
            try {
                Remote.connect(client, context.settings(), new MqttConnectionOptions());
            } finally {
                Remote.close(client);
            }
        } catch (MqttException e) {
            throw Remote.explain(e);
        }
    }

    @Override
    public boolean needsOffsetOrder(Settings settings) {
        return false;
    }

    @Override
    public boolean needsRetainFlag(Settings settings) {
        return settings.flag(Remote.RETAIN);
    }

    @Override
    public boolean forwardsMessages(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new MqttSinkTask(context);
    }
}
