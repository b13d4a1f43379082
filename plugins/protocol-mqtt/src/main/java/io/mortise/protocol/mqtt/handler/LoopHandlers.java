// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.connections.ServedLoops;
import io.mortise.protocol.mqtt.session.ConnectionLoop;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.runtime.MemoryBudget;

import java.util.random.RandomGenerator;

/** The request handlers that the connections of one event loop share. */
public final class LoopHandlers implements ServedLoops.Member {
    final ConnectionLoop loop;
    final MqttSettings settings;
    final MemoryBudget memory;
    final AuthHandler auth;
    final ConnectHandler connect;
    final PublishHandler publish;
    final LargeDeliveries large;
    final DeliveryHandler delivery;
    final SubscribeHandler subscribe;
    final UnsubscribeHandler unsubscribe = new UnsubscribeHandler();
    final DisconnectHandler disconnect;
    final RewriteHandler rewrite;
    final AutoSubscriber autoSubscriber;

    public LoopHandlers(
            ConnectionLoop loop,
            MqttSettings settings,
            Broker broker,
            RandomGenerator random,
            RewriteHandler rewrite,
            AutoSubscriber autoSubscriber) {
        this.rewrite = rewrite;
        this.autoSubscriber = autoSubscriber;
        this.loop = loop;
        this.settings = settings;
        this.subscribe = new SubscribeHandler(settings);
        this.memory = broker.memory();
        this.auth = new AuthHandler(broker.security(), random);
        this.connect = new ConnectHandler(broker, settings, random, auth, rewrite);
        this.publish = new PublishHandler(settings, broker.tracing(), rewrite);
        this.large = new LargeDeliveries(memory, loop.executor());
        this.delivery = new DeliveryHandler(loop.counters(), broker.tracing(), large);
        this.disconnect = new DisconnectHandler(settings);
    }

    /** Returns the event loop that these handlers belong to. */
    @Override
    public ConnectionLoop loop() {
        return loop;
    }
}
