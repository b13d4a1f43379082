// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;

import java.util.List;

/** The base class of source and sink connectors that run a Kamelet. */
abstract class KameletConnector implements Connector {
    final ConnectPlugin plugin;
    final Kamelet kamelet;

    KameletConnector(ConnectPlugin plugin, Kamelet kamelet) {
        this.plugin = plugin;
        this.kamelet = kamelet;
    }

    @Override
    public final String name() {
        return kamelet.type();
    }

    @Override
    public final String description() {
        return kamelet.description();
    }

    @Override
    public List<Setting> settings() {
        return kamelet.settings();
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return kamelet.faults(settings);
    }

    @Override
    public final void test(TaskContext context) {
        throw new RefusedException(
                Reason.INVALID_CONFIG,
                "a Kamelet cannot test its connection without moving a message: create the"
                        + " connector and read its status");
    }

    @Override
    public final Guarantee guarantee(Settings settings) {
        return kamelet.review("tested").asBoolean() ? Guarantee.AT_LEAST_ONCE : Guarantee.NONE;
    }
}
