// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka;

import io.mortise.protocol.kafka.handler.Handlers;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.protocol.StatelessProtocolProvider;
import io.mortise.spi.protocol.WarmUpClient;

import java.io.IOException;

/** The entry point of the plugin that serves Kafka clients. */
public final class KafkaProtocol
        implements ProtocolProvider, StatelessProtocolProvider, WarmUpClient {
    static final String LISTENER = "kafka";

    @Override
    public Protocol start(ProtocolContext context) {
        return new KafkaServer(context);
    }

    @Override
    public Protocol startStateless(StatelessProtocolContext context) {
        return new KafkaListener(
                context,
                (services, sessions, _) -> Handlers.ofBrokerNode(context, services, sessions));
    }

    @Override
    public int exchangeMessages(Dialer broker, int messages) throws IOException {
        return KafkaTraffic.exchange(broker, messages);
    }
}
