// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * Encodes the messages of one topic in RocketMQ's storage format, in which remoting clients receive
 * them. Not thread-safe.
 */
public final class StoredMessageEncoder {
    private static final int MAGIC = 0xDAA320A7;

    /** The magic number of a message with a two-byte topic length. Clients support it since 5.1. */
    private static final int MAGIC_LONG_TOPIC = 0xDAA320AB;

    private static final int BORN_HOST_V6 = 1 << 4;
    private static final int STORE_HOST_V6 = 1 << 5;
    private static final int IPV4_BYTES = 4;
    private static final int MAX_HEAD_BYTES = 112;

    private final CRC32 checksum = new CRC32();

    /**
     * Collects the fields that precede the body, to avoid the checks of many separate ByteBuf
     * writes.
     */
    private final ByteBuffer head = ByteBuffer.allocate(MAX_HEAD_BYTES);

    private final Topic topic;
    private final String name;
    private final int magic;

    /** The topic name, prefixed with its length. */
    private final byte[] sizedName;

    private final byte[] storeAddress;
    private final int storePort;
    private final byte[] brokerProperties;

    /**
     * Creates an encoder for one topic.
     *
     * @param name the topic name that the client sees
     * @param storeHost the address at which the client reaches this broker
     */
    public StoredMessageEncoder(
            Topic topic, String name, InetSocketAddress storeHost, String clusterName) {
        this.topic = topic;
        this.name = name;
        byte[] bytes = name.getBytes(UTF_8);
        boolean isLong = bytes.length > Byte.MAX_VALUE;
        this.magic = isLong ? MAGIC_LONG_TOPIC : MAGIC;
        byte[] sized =
                ByteBuffer.allocate(Short.BYTES + bytes.length)
                        .putShort((short) bytes.length)
                        .put(bytes)
                        .array();
        this.sizedName = isLong ? sized : Arrays.copyOfRange(sized, 1, sized.length);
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
        return name;
    }

    /** Writes a stored message, which may come from any protocol. */
    public void write(ByteBuf out, int partition, StoredMessage stored) {
        ByteBuf own = stored.reserved(MessageMapping.LETTER);
        write(
                out,
                partition,
                stored.offset(),
                MessageIds.position(topic, partition, stored.offset()),
                stored.timestampMillis(),
                own == null ? MessageMapping.reservedOfForeign(stored) : own,
                stored.payload(),
                own == null ? null : stored.reserved(MessageMapping.COMPRESSED_LETTER));
    }

    /**
     * Writes a message that differs from its stored record or is not in any log.
     *
     * @param position see {@link MessageIds#position(Topic, int, long)}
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
                Unpooled.wrappedBuffer(message.body()),
                message.compressed() == null ? null : Unpooled.wrappedBuffer(message.compressed()));
    }

    private void write(
            ByteBuf out,
            int partition,
            long offset,
            long position,
            long storeMillis,
            ByteBuf own,
            ByteBuf plain,
            @Nullable ByteBuf compressed) {
        ByteBuf body =
                compressed == null ? plain : compressed.slice(1, compressed.readableBytes() - 1);
        int bornBytes = own.getByte(MessageMapping.ADDRESS_BYTES);
        int systemFlag =
                own.getByte(MessageMapping.SYSTEM_FLAG)
                        | (compressed == null ? 0 : Bodies.systemFlag(compressed.getByte(0)))
                        | (bornBytes > IPV4_BYTES ? BORN_HOST_V6 : 0)
                        | (storeAddress.length > IPV4_BYTES ? STORE_HOST_V6 : 0);
        int bodyBytes = body.readableBytes();
        head.clear().putInt(0).putInt(magic).putInt(checksum(body));
        head.putInt(partition).putInt(own.getInt(MessageMapping.FLAG));
        head.putLong(offset).putLong(position).putInt(systemFlag);
        head.putLong(own.getLong(MessageMapping.BORN_MILLIS));
        for (int i = 0; i <= bornBytes; i += Integer.BYTES) { // the address, and then the port
            head.putInt(own.getInt(MessageMapping.ADDRESS + i));
        }
        head.putLong(storeMillis).put(storeAddress).putInt(storePort);
        head.putInt(own.getInt(MessageMapping.RECONSUME_TIMES));
        head.putLong(0); // the prepared transaction offset
        head.putInt(bodyBytes);

        int from = MessageMapping.propertiesIndex(own);
        int ownBytes = own.writerIndex() - from;
        int propertyBytes = ownBytes + brokerProperties.length;
        head.putInt(
                0, head.position() + bodyBytes + sizedName.length + Short.BYTES + propertyBytes);
        out.writeBytes(head.array(), 0, head.position());
        out.writeBytes(body, body.readerIndex(), bodyBytes);
        out.writeBytes(sizedName).writeShort(propertyBytes);
        out.writeBytes(own, from, ownBytes).writeBytes(brokerProperties);
    }

    private int checksum(ByteBuf body) {
        checksum.reset();
        checksum.update(body.nioBuffer());
        return (int) checksum.getValue() & Integer.MAX_VALUE;
    }
}
