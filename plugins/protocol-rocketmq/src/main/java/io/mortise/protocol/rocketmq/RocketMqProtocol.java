// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq;

import io.mortise.protocol.rocketmq.core.RocketMqSettings;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.SettingsCheck;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;
import io.mortise.spi.protocol.WarmUpClient;

import java.io.IOException;

/** The entry point of the RocketMQ protocol plugin. */
public final class RocketMqProtocol implements ProtocolProvider, WarmUpClient, SettingsCheck {
    static final String LISTENER = "rocketmq";

    @Override
    public Protocol start(ProtocolContext context) {
        return new RocketMqServer(context);
    }

    @Override
    public int exchangeMessages(Dialer broker, int messages) throws IOException {
        return RocketMqTraffic.exchange(broker, messages);
    }

    @Override
    public void check(PluginConfig config) {
        RocketMqSettings.of(config);
    }
}
