// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicCancel;
import io.mortise.protocol.amqp.codec.method.BasicCancelOk;
import io.mortise.protocol.amqp.codec.method.BasicConsume;
import io.mortise.protocol.amqp.codec.method.BasicConsumeOk;
import io.mortise.protocol.amqp.codec.method.BasicGet;
import io.mortise.protocol.amqp.codec.method.BasicQos;
import io.mortise.protocol.amqp.codec.method.BasicQosOk;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.protocol.amqp.session.ConsumerFlow;
import io.mortise.protocol.amqp.session.ConsumerTerms;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.runtime.Clock;

import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/** Handles consumers and basic.get (AMQP 0-9-1, 1.8.3.3 and 1.8.3.10). */
final class ConsumeHandler {
    private final VirtualHosts hosts;
    private final Access access;
    private final ConsumerRights rights;
    private final Messages messages;
    private final Tracing tracing;
    private final Clock clock;
    private final RandomGenerator random;
    private final OutboundMapping mapping = new OutboundMapping();

    ConsumeHandler(
            VirtualHosts hosts,
            Access access,
            ConsumerRights rights,
            Broker broker,
            Clock clock,
            RandomGenerator random) {
        this.hosts = hosts;
        this.access = access;
        this.rights = rights;
        this.messages = broker.messages();
        this.tracing = broker.tracing();
        this.clock = clock;
        this.random = random;
    }

    void onQos(ClientChannel channel, BasicQos method) {
        if (method.prefetchSize() != 0) {
            throw new AmqpException(
                    ReplyCode.NOT_IMPLEMENTED, "prefetch_size!=0 (" + method.prefetchSize() + ")");
        }
        if (method.global()) {
            channel.channelPrefetch(method.prefetchCount());
        } else {
            channel.consumerPrefetch(method.prefetchCount());
        }
        channel.send(new BasicQosOk());
    }

    void onConsume(ClientChannel channel, BasicConsume method) {
        ClientConnection client = channel.connection();
        String tag = method.consumerTag();
        if (!tag.isEmpty() && channel.consumer(tag) != null) {
            throw new AmqpException(
                    ReplyCode.NOT_ALLOWED, "attempt to reuse consumer tag '" + tag + "'");
        }
        channel.admitConsumer();
        VirtualHost host = host(client);
        if (method.queue().equals(ReplyQueues.NAME)) {
            Steps.then(
                    channel,
                    method,
                    host.declare(
                            ReplyQueues.wanted(channel, method, random), client.loop().executor()),
                    made -> {
                        channel.repliesTo(made.queue().name());
                        consume(channel, method, host, made.queue());
                    });
            return;
        }
        String name = QueueHandler.expand(channel, method.queue());
        access.readQueue(client, name);
        consume(channel, method, host, Topology.find(client, host, name));
    }

    private void consume(
            ClientChannel channel, BasicConsume method, VirtualHost host, DeclaredQueue queue) {
        ClientConnection client = channel.connection();
        String tag = method.consumerTag();
        String name = queue.name();
        String known = Names.of("queue", name, host.name());
        int priority =
                Math.clamp(
                        number(method, "x-priority", known, 0),
                        Integer.MIN_VALUE,
                        Integer.MAX_VALUE);
        long timeoutMillis = number(method, "x-consumer-timeout", known, -1);
        StreamReading stream =
                queue.isStream() ? StreamReading.of(channel, method, host, queue, clock) : null;
        if (!queue.attach(method.exclusive())) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    Names.of("queue", name, host.name()) + " in exclusive use");
        }
        ChannelConsumer consumer =
                new ChannelConsumer(
                        tag.isEmpty() ? Names.random("amq.ctag", random) : tag,
                        name,
                        new ConsumerTerms(
                                !method.noAck(),
                                channel.consumerPrefetch(),
                                method.exclusive(),
                                timeoutMillis,
                                method.arguments()),
                        new ConsumerFlow(
                                channel.flow(),
                                queue.flowType(),
                                queue::flow,
                                method.noAck() ? Step.DELIVERED_SETTLED : Step.DELIVERED),
                        () -> detach(channel, host, queue));
        int prefetch = consumer.prefetch(channel.channelPrefetch());
        ConsumerSpec spec =
                new ConsumerSpec(client.loop().executor(), prefetch, priority, !method.noAck());
        if (stream != null) {
            stream.begin(
                    messages,
                    channel,
                    consumer,
                    queue,
                    spec,
                    rights,
                    mapping,
                    host(channel.connection()).replies(),
                    tracing);
        } else {
            Deliveries deliveries =
                    new Deliveries(
                            channel,
                            consumer,
                            queue,
                            timeoutMillis,
                            rights,
                            mapping,
                            host(channel.connection()).replies(),
                            tracing);
            consumer.attach(
                    queue.queue()
                            .consumeReadable(
                                    spec, deliveries, rights.readable(client, queue.name())),
                    deliveries);
        }
        channel.add(consumer);
        if (!method.noWait()) {
            channel.send(new BasicConsumeOk(consumer.tag()));
        }
    }

    /** Returns an integer argument, or {@code absent} if it is not set. */
    private static long number(BasicConsume method, String argument, String queue, long absent) {
        FieldValue value = method.arguments().get(argument);
        if (value == null) {
            return absent;
        }
        if (!(value.value() instanceof Long number)) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "invalid arg '"
                            + argument
                            + "' for "
                            + queue
                            + ": expected integer, got "
                            + value.typeName());
        }
        return number;
    }

    /**
     * Unregisters a consumer, and deletes an auto-delete queue after its last consumer. If a
     * withdrawn right ends the consumer, a queue that others can read stays for them.
     */
    private void detach(ClientChannel channel, VirtualHost host, DeclaredQueue queue) {
        if (queue.detach()
                && queue.autoDelete()
                && (queue.owner() != null || !rights.endsByRevocation(channel, queue.name()))) {
            host.deleteAutomatically(queue, true, channel.connection().loop().executor());
        }
    }

    void onCancel(ClientChannel channel, BasicCancel method) {
        ChannelConsumer consumer = channel.consumer(method.consumerTag());
        if (consumer != null) {
            channel.cancelled(consumer);
        }
        if (method.noWait()) {
            return;
        }
        var answer = new BasicCancelOk(method.consumerTag());
        ClientConnection client = channel.connection();
        CompletionStage<?> deletion =
                consumer == null ? null : host(client).autoDeletions().ofQueue(consumer.queue());
        if (deletion == null) {
            channel.send(answer);
        } else {
            Steps.then(
                    channel,
                    method,
                    deletion.thenApplyAsync(_ -> answer, client.loop().executor()),
                    channel::send);
        }
    }

    /** Handles basic.get. Messages are counted first, because the reply says how many remain. */
    void onGet(ClientChannel channel, BasicGet method) {
        ClientConnection client = channel.connection();
        String name = QueueHandler.expand(channel, method.queue());
        access.readQueue(client, name);
        DeclaredQueue queue = Topology.find(client, host(client), name);
        StreamReading.refuse("basic.get", queue, host(client));
        channel.admitGet();
        queue.used();
        GetDelivery taker = taker(channel, queue, !method.noAck());
        client.pause(ClientConnection.WORKING);
        taker.take();
    }

    private GetDelivery taker(ClientChannel channel, DeclaredQueue queue, boolean settles) {
        ChannelConsumer known = channel.taker(queue.name());
        if (known != null
                && known.settles() == settles
                && known.listener() instanceof GetDelivery it) {
            return it;
        }
        ConsumerFlow flow =
                new ConsumerFlow(
                        channel.flow(),
                        queue.flowType(),
                        queue::flow,
                        settles ? Step.TAKEN : Step.TAKEN_SETTLED);
        ChannelConsumer taker =
                new ChannelConsumer(
                        "", queue.name(), ConsumerTerms.taking(settles), flow, () -> {});
        ConsumerSpec spec = new ConsumerSpec(channel.connection().loop().executor(), 0, 0, settles);
        GetDelivery gets =
                new GetDelivery(
                        channel,
                        taker,
                        queue,
                        rights,
                        mapping,
                        host(channel.connection()).replies(),
                        tracing);
        taker.attach(
                queue.queue()
                        .consumeReadable(
                                spec, gets, rights.readable(channel.connection(), queue.name())),
                gets);
        channel.addTaker(taker);
        return gets;
    }

    private VirtualHost host(ClientConnection client) {
        return hosts.of(client.principal().tenant());
    }
}
