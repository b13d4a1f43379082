// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.tests.amqp.AddressModel.Level;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The clients of {@link EveryProtocolModelTest} that take too long to start for the default run.
 */
final class JmsAndRocketMq implements AutoCloseable {
    private final JMSContext jms;
    private final DefaultMQProducer producer = new DefaultMQProducer("model");
    private final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("model");

    JmsAndRocketMq(AmqpBroker broker) throws Exception {
        jms = new JmsConnectionFactory(broker.url()).createContext();
        String nameServer = "127.0.0.1:" + broker.broker().port("rocketmq");
        producer.setNamesrvAddr(nameServer);
        producer.setSendMsgTimeout(30_000);
        producer.start();
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.start();
        List<MessageQueue> queues = new ArrayList<>();
        for (String topic : AddressModel.TOPICS) {
            queues.addAll(consumer.fetchMessageQueues(topic.replace('.', '%')));
        }
        consumer.assign(queues);
    }

    void publishByJms(List<Level> address, byte[] body) {
        jms.createProducer().send(jms.createTopic(AddressModel.amqp(address)), body);
    }

    AutoCloseable subscribeByJms(List<List<Level>> keys, Consumer<byte[]> bodies) {
        JMSContext context = jms.createContext(JMSContext.AUTO_ACKNOWLEDGE);
        for (List<Level> key : keys) {
            JMSConsumer subscriber =
                    context.createConsumer(context.createTopic(AddressModel.amqp(key)));
            subscriber.setMessageListener(
                    message -> {
                        try {
                            bodies.accept(message.getBody(byte[].class));
                        } catch (JMSException e) {
                            bodies.accept(e.toString().getBytes(UTF_8));
                        }
                    });
        }
        return context;
    }

    /**
     * Returns true if a RocketMQ topic is the first level of an address, and its key is not empty.
     */
    static boolean isRocketMqAddress(List<Level> address) {
        return !AddressModel.kafka(address).matches("mqtt/.*|[^/]*/");
    }

    void publishByRocketMq(List<Level> address, byte[] body) throws Exception {
        String[] name = AddressModel.kafka(address).split("/", 2);
        var message = new Message(name[0].replace('.', '%'), body);
        if (name.length > 1) {
            message.setKeys(name[1]);
        }
        producer.send(message, new SelectMessageQueueByHash(), AddressModel.kafka(address));
    }

    /** Passes the {@linkplain AddressModel#rocketMq address} and body of the next messages. */
    void pollRocketMq(BiConsumer<String, byte[]> reader) {
        for (Message it : consumer.poll(100)) {
            reader.accept(
                    it.getTopic() + "/" + (it.getKeys() == null ? "" : it.getKeys()), it.getBody());
        }
    }

    @Override
    public void close() {
        consumer.shutdown();
        producer.shutdown();
        jms.close();
    }
}
