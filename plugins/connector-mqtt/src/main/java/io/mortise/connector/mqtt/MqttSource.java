// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import java.util.ArrayList;
import java.util.List;

/** Receives messages from a remote MQTT broker. */
final class MqttSource implements SourceConnector {
    static final String FILTER = "filter";
    static final String EXPIRY = "session.expiry.seconds";

    @Override
    public String name() {
        return "source";
    }

    @Override
    public String description() {
        return "Receives messages from another MQTT broker.";
    }

    @Override
    public List<Setting> settings() {
        List<Setting> settings = new ArrayList<>(Remote.settings());
        settings.add(
                Setting.text(FILTER, "The Topic Filter to subscribe to, appended to remote.prefix.")
                        .orElse("#")
                        .in("Messages"));
        settings.add(
                Setting.integer(
                                EXPIRY,
                                "How long the remote broker keeps messages while the "
                                        + "connector is disconnected.")
                        .between(1, 4_294_967_295L)
                        .orElse("604800")
                        .in("Messages"));
        settings.add(
                Setting.flag(
                                Remote.RETAIN,
                                "Keeps the retain flag, and so copies the retained messages too. By"
                                    + " default true, unless the source has several tasks. If it is"
                                    + " set to true, the source has one task.")
                        .in("Messages"));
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

    /** Several tasks use one shared subscription, which gets no stored retained messages. */
    @Override
    public int tasks(Settings settings, int most) {
        return settings.flag(Remote.RETAIN) ? 1 : most;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        MqttSink.test(context, "-test");
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new MqttSourceTask(context);
    }
}
