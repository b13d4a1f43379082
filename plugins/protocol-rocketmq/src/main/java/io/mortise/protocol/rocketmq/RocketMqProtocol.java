// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq;

import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;

/** The plugin: listens for RocketMQ's clients. */
public final class RocketMqProtocol implements ProtocolProvider {
    @Override
    public Protocol start(ProtocolContext context) {
        return new RocketMqServer(context);
    }
}
