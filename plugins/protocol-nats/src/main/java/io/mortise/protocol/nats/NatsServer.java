// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.connections.ServedLoops;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.AutomaticTopics;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.protocol.TopicNaming;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** The running protocol, and the services that its connections share. Thread-safe. */
final class NatsServer implements Protocol, ConnectionAcceptor, TopicNaming, AutomaticTopics {
    /** Clients enable features by the server's version. This is the one that the tests compare. */
    private static final String COMPATIBLE_VERSION = "2.9.10";

    private final ProtocolContext context;
    private final NatsSettings settings;
    private final GroupDepartures departures;
    private final AtomicLong lastClientId = new AtomicLong();
    private final ServedLoops<NatsLoop> loops;

    NatsServer(ProtocolContext context) {
        this.context = context;
        this.settings = NatsSettings.of(context.config());
        this.departures = new GroupDepartures(context.broker().sessions());
        NatsLoop.Counters counters = NatsLoop.Counters.register(context.metrics());
        this.loops = new ServedLoops<>(executor -> new NatsLoop(executor, counters));
        context.metrics()
                .gauge("mortise_nats_connections", "Open NATS connections", loops::connections);
    }

    Broker broker() {
        return context.broker();
    }

    NatsSettings settings() {
        return settings;
    }

    GroupDepartures departures() {
        return departures;
    }

    /** Runs a task once this node shows all messages that are committed now. */
    void afterCommitted(Executor loop, Runnable task) {
        if (context instanceof StatelessProtocolContext brokerNode) {
            brokerNode.sync(loop, task);
        } else {
            task.run();
        }
    }

    boolean isOnBrokerNode() {
        return context instanceof StatelessProtocolContext;
    }

    @Override
    public Topics.@Nullable TopicSpec automaticTopic(TenantId tenant, String name) {
        return name.equals(InboxTopic.NAME) ? InboxTopic.spec(tenant) : null;
    }

    /** Returns an id that an MQTT client cannot guess, since it could take the session over. */
    String newClientId() {
        byte[] random = new byte[12];
        context.random().nextBytes(random);
        return "nats-" + HexFormat.of().formatHex(random);
    }

    @Override
    public void accept(Connection accepted) {
        var client = new NatsConnection(accepted, loops.accept(accepted), this);
        accepted.channel().pipeline().addLast(new NatsHandler(client));
        if (!accepted.greeted()) {
            client.write(info(accepted.encrypted(), accepted.remote().getAddress()));
        }
    }

    @Override
    public byte[] greetingBeforeTls(String listener) {
        return settings.tlsFirstListeners().contains(listener) ? new byte[0] : info(true, null);
    }

    /**
     * Always asks for a login, because some clients would otherwise omit their credentials.
     *
     * @param client the client's address, or null if it is unknown
     */
    private byte[] info(boolean tls, @Nullable InetAddress client) {
        String clientIp =
                client == null ? "" : ",\"client_ip\":\"" + NetUtil.toAddressString(client) + '"';
        return """
        INFO {"server_id":"%s","server_name":"mortise","version":"%s","proto":1,\
        "headers":true,"auth_required":true,"tls_required":%s,\
        "max_payload":%s,"client_id":%s%s}\r
        """
                .formatted(
                        broker().clusterId(),
                        COMPATIBLE_VERSION,
                        tls,
                        settings.maxPayloadBytes(),
                        lastClientId.incrementAndGet(),
                        clientIp)
                .getBytes(US_ASCII);
    }

    @Override
    public Map<String, String> namesOf(Topic topic) {
        String subject = Subjects.subject(topic.name());
        return Map.of("subject", subject, "wildcard", subject + ".>");
    }

    @Override
    public boolean ready() {
        return true;
    }

    @Override
    public void drain(long timeoutNanos) {
        var stopping = new Refusal(Reason.SHUTTING_DOWN, "the NATS plugin is stopping");
        loops.drain(
                loop -> loop.forEach(client -> client.fail(NatsError.of(stopping))),
                context.clock(),
                timeoutNanos);
    }

    @Override
    public void close() {
        // The kernel closes the listener and the sessions, and removes the metrics.
    }
}
