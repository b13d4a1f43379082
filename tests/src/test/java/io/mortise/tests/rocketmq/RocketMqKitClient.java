// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;

import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;

/** A RocketMQ producer or pull consumer for the protocol kit. It connects when it is first used. */
@SuppressWarnings("deprecation") // Only this consumer reports the refusal of a pull to its caller.
final class RocketMqKitClient implements ProtocolClient {
    private static final int PULL_MESSAGES = 32;

    private final String address;
    private final @Nullable RPCHook signer;
    private final Queue<String> pulled = new ArrayDeque<>();
    private @Nullable DefaultMQProducer producer;
    private @Nullable DefaultMQPullConsumer consumer;
    private @Nullable MessageQueue queue;
    private long offset;

    RocketMqKitClient(InetSocketAddress address, @Nullable Login login) {
        this.address = address.getHostString() + ":" + address.getPort();
        signer = login == null ? null : RocketClients.signing(login.user(), login.signingSecret());
    }

    private void configure(ClientConfig client) {
        client.setNamesrvAddr(address);
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(RocketClients.TIMEOUT_MILLIS);
    }

    @Override
    public void publish(String topic, String text) throws Exception {
        if (producer == null) {
            producer = new DefaultMQProducer("producers", signer);
            configure(producer);
            producer.setSendMsgTimeout(RocketClients.TIMEOUT_MILLIS);
            producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
            // Each retry of a wrong login would lengthen the delay of the next refusal.
            producer.setRetryTimesWhenSendFailed(0);
            producer.start();
        }
        SendStatus status = producer.send(RocketClients.message(topic, text)).getSendStatus();
        if (status != SendStatus.SEND_OK) {
            throw new IOException("The broker answered with " + status);
        }
    }

    @Override
    public void subscribe(String topic) throws Exception {
        consumer = new DefaultMQPullConsumer("consumers", signer);
        configure(consumer);
        consumer.start();
        queue = consumer.fetchSubscribeMessageQueues(topic).iterator().next();
        offset = consumer.maxOffset(queue);
    }

    @Override
    public @Nullable String receive(Duration timeout) throws Exception {
        if (pulled.isEmpty()) {
            PullResult result =
                    Objects.requireNonNull(consumer)
                            .pull(queue, "*", offset, PULL_MESSAGES, RocketClients.TIMEOUT_MILLIS);
            offset = result.getNextBeginOffset();
            if (result.getPullStatus() == PullStatus.FOUND) {
                result.getMsgFoundList().forEach(it -> pulled.add(RocketClients.text(it)));
            } else {
                Thread.sleep(timeout);
            }
        }
        return pulled.poll();
    }

    @Override
    public void close() {
        try (var _ = new ShutdownWaker()) {
            if (producer != null) {
                producer.shutdown();
            }
            if (consumer != null) {
                consumer.shutdown();
            }
        }
    }
}
