// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.testing.ForwardingFileLayer;
import io.mortise.tests.cluster.SingleNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Publishers wait while a disk is nearly full, and are told so. */
class BlockedTest {
    private static final long PLENTY = 1L << 30;
    private static final long LITTLE = 100 << 20; // more than the storage engine's own reserve

    private final AtomicLong usable = new AtomicLong(PLENTY);

    @Test
    @SingleNode("A member's disk is full where a single node's is only low")
    void publishersWaitForRoomOnTheDisk(@TempDir Path data) throws Exception {
        try (AmqpBroker broker =
                        AmqpBroker.start(
                                AmqpBroker.builder(data)
                                        .aroundLogs(
                                                (_, files) ->
                                                        new ForwardingFileLayer(files) {
                                                            @Override
                                                            public long usableBytes() {
                                                                return usable.get();
                                                            }
                                                        }));
                Connection publisher = broker.connect();
                Connection consumer = broker.connect()) {
            BlockingQueue<String> told = listen(publisher);
            BlockingQueue<String> toldConsumer = listen(consumer);
            BlockingQueue<String> got = new LinkedBlockingQueue<>();
            Channel in = consumer.createChannel();
            String queue = in.queueDeclare().getQueue();
            in.basicConsume(
                    queue,
                    true,
                    (_, message) -> got.add(new String(message.getBody(), UTF_8)),
                    _ -> {});
            Channel out = publisher.createChannel();
            out.confirmSelect();
            usable.set(LITTLE);
            while (told.isEmpty()) { // until the broker has looked
                out.basicPublish("", queue, null, "before".getBytes(UTF_8));
                Thread.sleep(20);
            }
            assertThat(told.take()).isEqualTo("low on disk");
            out.basicPublish("", queue, null, "after".getBytes(UTF_8));
            assertThat(last(got)).isEqualTo("before");
            in.queueDeclarePassive(queue); // who does not publish goes on
            usable.set(PLENTY);
            assertThat(told.poll(20, TimeUnit.SECONDS)).isEqualTo("unblocked");
            out.waitForConfirmsOrDie(10_000);
            assertThat(last(got)).isEqualTo("after");
            assertThat(toldConsumer).isEmpty();
        }
    }

    @Test
    void publishersWaitForASlowDisk(@TempDir Path data) throws Exception {
        Lock disk = new ReentrantLock();
        EmbeddedBroker.Builder wanted =
                AmqpBroker.builder(data)
                        .config("logs: {ringBytes: 1048576, unwrittenBytes: 65536}")
                        .aroundLogs((_, files) -> waitingFor(disk, files));
        try (AmqpBroker broker = AmqpBroker.start(wanted);
                Connection publisher = broker.connect()) {
            BlockingQueue<String> told = listen(publisher);
            Channel out = publisher.createChannel();
            out.confirmSelect();
            String queue = out.queueDeclare().getQueue();
            disk.lock();
            try {
                for (int i = 0; i < 30; i++) {
                    out.basicPublish("", queue, null, new byte[10_000]);
                }
                assertThat(told.poll(20, TimeUnit.SECONDS)).isEqualTo("low on memory");
            } finally {
                disk.unlock();
            }
            assertThat(told.poll(20, TimeUnit.SECONDS)).isEqualTo("unblocked");
            out.waitForConfirmsOrDie(10_000);
            assertThat(out.messageCount(queue)).isEqualTo(30);
        }
    }

    /** Returns files whose forces wait for a lock. */
    static FileLayer waitingFor(Lock disk, FileLayer files) {
        return new ForwardingFileLayer(files) {
            @Override
            protected StorageFile around(StorageFile file) {
                return new File(file) {
                    @Override
                    public void force() throws IOException {
                        disk.lock();
                        try {
                            super.force();
                        } finally {
                            disk.unlock();
                        }
                    }
                };
            }
        };
    }

    /** What comes last before nothing more does. */
    private static String last(BlockingQueue<String> got) throws InterruptedException {
        String last = "nothing";
        for (String next = last; next != null; next = got.poll(500, TimeUnit.MILLISECONDS)) {
            last = next;
        }
        return last;
    }

    private static BlockingQueue<String> listen(Connection connection) {
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        connection.addBlockedListener(told::add, () -> told.add("unblocked"));
        return told;
    }
}
