// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp;

import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.SettingsCheck;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;
import io.mortise.spi.protocol.WarmUpClient;

import java.io.IOException;

/** The plugin {@code protocol-amqp}. */
public final class AmqpProtocol implements ProtocolProvider, WarmUpClient, SettingsCheck {
    static final String LISTENER = "amqp";
    private static final int PORT = 5672;

    @Override
    public Protocol start(ProtocolContext context) throws InterruptedException {
        AmqpSettings settings = AmqpSettings.from(context.config());
        boolean amqp10 = context.config().flag("amqp10");
        AmqpServer server = new AmqpServer(context, settings, amqp10);
        ListenerSpec spec =
                new ListenerSpec(
                        LISTENER,
                        PORT,
                        new AmqpDetector(amqp10),
                        settings.handshakeTimeoutSeconds());
        server.listening(context.listen(spec, server::accept));
        return server;
    }

    @Override
    public int exchangeMessages(Dialer broker, int messages) throws IOException {
        return AmqpTraffic.exchange(broker, messages);
    }

    @Override
    public void check(PluginConfig config) {
        AmqpSettings.from(config);
    }
}
