// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * Writes messages of one topic as RocketMQ stores them, which is how remoting's clients get them.
 * Not thread-safe.
 */
public final class StoredForm {
    private static final int MAGIC = 0xDAA320A7;

    /** Of a message whose topic's length takes two bytes; clients know it from 5.1 on. */
    private static final int MAGIC_LONG_TOPIC = 0xDAA320AB;

    private static final int BORN_HOST_V6 = 1 << 4;
    private static final int STORE_HOST_V6 = 1 << 5;
    private static final int IPV4_BYTES = 4;

    private final CRC32 checksum = new CRC32();
    private final Topic topic;
    private final byte[] name;
    private final byte[] storeAddress;
    private final int storePort;
    private final byte[] brokerProperties;

    /**
     * @param name of the topic, as the client is to see it
     * @param storeHost where the client reaches this broker
     */
    public StoredForm(Topic topic, String name, InetSocketAddress storeHost, String clusterName) {
        this.topic = topic;
        this.name = name.getBytes(UTF_8);
        this.storeAddress = storeHost.getAddress().getAddress();
        this.storePort = storeHost.getPort();
        this.brokerProperties =
                Properties.text(
                                Map.of(
                                        Properties.CLUSTER,
                                        clusterName,
                                        Properties.REGION,
                                        Properties.DEFAULT_REGION,
                                        Properties.TRACE_ON,
                                        "true"))
                        .getBytes(UTF_8);
    }

    public String topicName() {
        return new String(name, UTF_8);
    }

    /** Writes a message of the log, of any protocol. */
    public void write(ByteBuf out, int partition, StoredMessage stored) {
        ByteBuf own = stored.reserved(MessageMapping.LETTER);
        write(
                out,
                partition,
                stored.offset(),
                MessageIds.position(topic, partition, stored.offset()),
                stored.timestampMillis(),
                own == null ? MessageMapping.reservedOfForeign(stored) : own,
                stored.payload());
    }

    /**
     * Writes a message that differs from what the log has, or is in none.
     *
     * @param position as {@link MessageIds#position(Topic, int, long)}
     */
    public void write(
            ByteBuf out,
            int partition,
            long offset,
            long position,
            long storeMillis,
            RocketMessage message) {
        write(
                out,
                partition,
                offset,
                position,
                storeMillis,
                Unpooled.wrappedBuffer(MessageMapping.reserved(message)),
                Unpooled.wrappedBuffer(message.body()));
    }

    private void write(
            ByteBuf out,
            int partition,
            long offset,
            long position,
            long storeMillis,
            ByteBuf own,
            ByteBuf body) {
        int start = out.writerIndex();
        int bornBytes = own.getByte(MessageMapping.ADDRESS_BYTES);
        int systemFlag =
                own.getByte(MessageMapping.SYSTEM_FLAG)
                        | (bornBytes > IPV4_BYTES ? BORN_HOST_V6 : 0)
                        | (storeAddress.length > IPV4_BYTES ? STORE_HOST_V6 : 0);
        boolean longTopic = name.length > Byte.MAX_VALUE;
        out.writeInt(0).writeInt(longTopic ? MAGIC_LONG_TOPIC : MAGIC).writeInt(checksum(body));
        out.writeInt(partition).writeInt(own.getInt(MessageMapping.FLAG));
        out.writeLong(offset).writeLong(position).writeInt(systemFlag);
        out.writeLong(own.getLong(MessageMapping.BORN_MILLIS));
        out.writeBytes(own, MessageMapping.ADDRESS, bornBytes + Integer.BYTES);
        out.writeLong(storeMillis).writeBytes(storeAddress).writeInt(storePort);
        out.writeInt(own.getInt(MessageMapping.RECONSUME_TIMES));
        out.writeLong(0); // the half message that it came from
        out.writeInt(body.readableBytes())
                .writeBytes(body, body.readerIndex(), body.readableBytes());
        if (longTopic) {
            out.writeShort(name.length);
        } else {
            out.writeByte(name.length);
        }
        int from = MessageMapping.propertiesIndex(own);
        int length = own.writerIndex() - from;
        out.writeBytes(name).writeShort(length + brokerProperties.length);
        out.writeBytes(own, from, length).writeBytes(brokerProperties);
        out.setInt(start, out.writerIndex() - start);
    }

    private int checksum(ByteBuf body) {
        checksum.reset();
        checksum.update(body.nioBuffer());
        return (int) checksum.getValue() & Integer.MAX_VALUE;
    }
}
