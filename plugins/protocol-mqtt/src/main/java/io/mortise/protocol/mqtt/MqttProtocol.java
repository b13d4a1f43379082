// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt;

import io.mortise.protocol.mqtt.rules.TopicRules;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.SettingsCheck;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.protocol.StatelessProtocolProvider;
import io.mortise.spi.protocol.WarmUpClient;

import java.io.IOException;

/** The entry point of the {@code protocol-mqtt} plugin. */
public final class MqttProtocol
        implements ProtocolProvider, StatelessProtocolProvider, WarmUpClient, SettingsCheck {
    static final String LISTENER = "mqtt";
    private static final int PORT = 1883;

    @Override
    public Protocol start(ProtocolContext context) {
        MqttSettings settings = MqttSettings.from(context.config());
        MqttServer server = new MqttServer(context, settings, TopicRules.from(context.config()));
        ListenerSpec spec =
                new ListenerSpec(
                        LISTENER, PORT, new MqttDetector(), settings.connectTimeoutSeconds());
        server.listening(context.listen(spec, server::accept));
        return server;
    }

    @Override
    public void check(PluginConfig config) {
        MqttSettings.from(config);
        TopicRules.from(config);
    }

    @Override
    public Protocol startStateless(StatelessProtocolContext context) {
        return start(context);
    }

    @Override
    public int exchangeMessages(Dialer broker, int messages) throws IOException {
        return MqttTraffic.exchange(broker, messages);
    }
}
