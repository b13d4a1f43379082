// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.SettingsCheck;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.protocol.StatelessProtocolProvider;

/** The entry point of the plugin. */
public final class NatsProtocol
        implements ProtocolProvider, StatelessProtocolProvider, SettingsCheck {
    private static final int DEFAULT_PORT = 4222;
    private static final int LOGIN_TIMEOUT_SECONDS = 30;

    @Override
    public Protocol start(ProtocolContext context) {
        var server = new NatsServer(context);
        context.listen(
                new ListenerSpec("nats", DEFAULT_PORT, Detector.ANY, LOGIN_TIMEOUT_SECONDS),
                server);
        return server;
    }

    @Override
    public Protocol startStateless(StatelessProtocolContext context) {
        return start(context);
    }

    @Override
    public void check(PluginConfig config) {
        NatsSettings.of(config);
    }
}
