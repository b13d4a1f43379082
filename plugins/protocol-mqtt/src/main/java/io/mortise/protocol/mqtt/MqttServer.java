// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt;

import io.mortise.connections.ServedLoops;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.handler.AutoSubscriber;
import io.mortise.protocol.mqtt.handler.LoopHandlers;
import io.mortise.protocol.mqtt.handler.MqttChannelHandler;
import io.mortise.protocol.mqtt.handler.RewriteHandler;
import io.mortise.protocol.mqtt.handler.RuleFailures;
import io.mortise.protocol.mqtt.rules.TopicRules;
import io.mortise.protocol.mqtt.session.ConnectionLoop;
import io.mortise.protocol.mqtt.session.Counters;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConnectionHandover;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.TopicNaming;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** The running plugin. Accepts connections and keeps one set of handlers per event loop. */
final class MqttServer implements Protocol, TopicNaming, ConnectionHandover {
    private final ProtocolContext context;
    private final MqttSettings settings;
    private final TopicRules rules;
    private final RewriteHandler rewrite;
    private final AutoSubscriber autoSubscriber;
    private final Counters counters;
    private final Registration gauge;
    private final Registration revocations;
    private final Registration bans;
    private final ServedLoops<LoopHandlers> loops = new ServedLoops<>(this::handlers);
    private volatile @Nullable Registration listener;

    MqttServer(ProtocolContext context, MqttSettings settings, TopicRules rules) {
        this.context = context;
        this.settings = settings;
        this.rules = rules;
        this.rewrite =
                new RewriteHandler(rules.rewriter(), RuleFailures.ofRewrites(context.metrics()));
        this.autoSubscriber =
                new AutoSubscriber(
                        rules.autoSubscriptions(),
                        settings,
                        RuleFailures.ofAutoSubscriptions(context.metrics()));
        this.counters = Counters.in(context.metrics());
        this.gauge =
                context.metrics()
                        .gauge("mortise_mqtt_connections", "Open connections", loops::connections);
        this.revocations = context.broker().security().onRevoked(loops::revoke);
        this.bans =
                context.supervision().onBan(() -> loops.all().forEach(it -> it.loop().checkBans()));
    }

    void listening(Registration registration) {
        listener = registration;
    }

    /** Sets up an accepted connection. Called on the connection's event loop. */
    void accept(Connection connection) {
        counters.openedConnections().add(1);
        connection.channel().pipeline().addLast(newHandler(connection));
    }

    private MqttChannelHandler newHandler(Connection connection) {
        return new MqttChannelHandler(loops.accept(connection), connection);
    }

    @Override
    public Map<String, String> handoverTerms() {
        return HandoverTerms.of(settings, rules);
    }

    @Override
    public @Nullable String checkHandover(Map<String, String> terms) {
        return HandoverTerms.objection(terms, settings, rules);
    }

    @Override
    public void prepareAdoption(EventLoop loop) {
        var _ = loops.serve(loop);
    }

    @Override
    public @Nullable Exported export(Connection connection) {
        MqttChannelHandler handler = connection.channel().pipeline().get(MqttChannelHandler.class);
        return handler == null ? null : handler.export();
    }

    @Override
    public void adopt(Connection connection, Exported exported) {
        MqttChannelHandler handler = newHandler(connection);
        connection.channel().pipeline().addLast(handler);
        handler.adopt(exported);
    }

    @Override
    public Map<String, String> namesOf(Topic topic) {
        return Map.of("publish", topic.name(), "filter", topic.name() + "/#");
    }

    @Override
    public boolean ready() {
        return listener != null;
    }

    @Override
    public void drain(long timeoutNanos) {
        loops.drain(
                it ->
                        it.loop()
                                .forEach(
                                        connection ->
                                                connection.disconnect(
                                                        ReasonCode.SERVER_SHUTTING_DOWN,
                                                        "the broker's MQTT plugin is stopping")),
                context.clock(),
                timeoutNanos);
    }

    @Override
    public void close() {
        Registration open = listener;
        listener = null;
        if (open != null) {
            open.close();
        }
        revocations.close();
        bans.close();
        gauge.close();
    }

    private LoopHandlers handlers(EventLoop executor) {
        ConnectionLoop loop = new ConnectionLoop(executor, counters, context.supervision());
        return new LoopHandlers(
                loop, settings, context.broker(), context.random(), rewrite, autoSubscriber);
    }
}
