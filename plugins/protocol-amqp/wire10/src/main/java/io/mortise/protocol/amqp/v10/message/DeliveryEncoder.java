// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.mapping.AddedAnnotations;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Encodes stored messages for AMQP 1.0 consumers. Confined to one event loop. */
public final class DeliveryEncoder {
    /** The usual size of the sections that the broker adds. */
    private static final int ADDED_BYTES = 160;

    private final TypeCodec codec;
    private final OutboundMapping mapping = new OutboundMapping();

    /**
     * The circumstances of one delivery.
     *
     * @param deliveryCount the number of earlier attempts that failed
     * @param streamOffset the offset in a stream, or -1
     * @param annotations those that earlier consumers have added
     */
    public record Attempt(
            boolean firstAcquirer, int deliveryCount, long streamOffset, FieldTable annotations) {
        public Attempt(boolean firstAcquirer, int deliveryCount, long streamOffset) {
            this(firstAcquirer, deliveryCount, streamOffset, FieldTable.EMPTY);
        }

        /**
         * Returns the circumstances of a queue's delivery. After a crash, the number of attempts
         * may be unknown.
         */
        public static Attempt of(QueueDelivery delivery) {
            return new Attempt(
                    !delivery.acquiredBefore(),
                    Math.max(delivery.returns(), delivery.redelivered() ? 1 : 0),
                    -1,
                    AddedAnnotations.of(delivery));
        }
    }

    public DeliveryEncoder(TypeCodec codec) {
        this.codec = codec;
    }

    /** Returns the 0-9-1 properties of a borrowed message. */
    public BasicProperties basicProperties(StoredMessage message) {
        mapping.load(message);
        return BasicProperties.read(mapping.properties().duplicate());
    }

    /**
     * Encodes a borrowed message into a buffer that the caller must release.
     *
     * @param subscriber whether the consumer has subscribed to a JMS topic
     */
    public ByteBuf encode(
            StoredMessage message,
            Attempt attempt,
            boolean subscriber,
            ByteBufAllocator allocator) {
        Map<String, @Nullable Object> added = new LinkedHashMap<>();
        StoredSections sections = sections(message, subscriber, added);
        sections = withAdded(sections, attempt.annotations(), added);
        added.put(AnnotationNames.EXCHANGE, mapping.exchange());
        added.put(AnnotationNames.ROUTING_KEY, mapping.routingKey());
        if (attempt.streamOffset() >= 0) {
            added.put(AnnotationNames.STREAM_OFFSET, attempt.streamOffset());
        }
        ByteBuf payload = message.payload();
        ByteBuf out =
                allocator.buffer(
                        ADDED_BYTES
                                + sections.annotations().readableBytes()
                                + sections.prefix().readableBytes()
                                + payload.readableBytes());
        codec.write(
                sections.header()
                        .setFirstAcquirer(attempt.firstAcquirer())
                        .setDeliveryCount(attempt.deliveryCount()),
                out);
        writeAnnotations(sections, added, out);
        return out.writeBytes(sections.prefix())
                .writeBytes(payload, payload.readerIndex(), payload.readableBytes())
                .writeBytes(sections.footer());
    }

    /** Loads the mapping, and returns the stored or derived sections. */
    private StoredSections sections(
            StoredMessage message, boolean subscriber, Map<String, @Nullable Object> added) {
        ByteBuf stored = message.reserved(HeaderNames.AMQP_SECTIONS.charAt(2));
        if (stored == null) {
            BasicProperties basic = basicProperties(message);
            addDeaths(basic.headers(), added);
            String topic =
                    subscriber && mapping.exchange().equals(Exchange.AMQ_TOPIC)
                            ? mapping.routingKey()
                            : null;
            return new ForeignMessage(message, basic, added).sections(codec, topic);
        }
        StoredSections sections = StoredSections.read(stored);
        if (message.reserved(HeaderNames.AMQP_KEYS.charAt(2)) == null) {
            mapping.load(message);
            return sections;
        }
        FieldTable headers = basicProperties(message).headers();
        addDeaths(headers, added);
        return withAdded(withoutExpiry(sections), AddedAnnotations.of(headers), added);
    }

    /** Adds the annotations of consumers, and returns the sections without those they replace. */
    private StoredSections withAdded(
            StoredSections sections, FieldTable ofConsumers, Map<String, @Nullable Object> added) {
        if (ofConsumers.isEmpty()) {
            return sections;
        }
        Map<String, @Nullable Object> values = FieldConversion.fromTable(ofConsumers);
        values.keySet().removeIf(AnnotationNames::isSetByBroker);
        added.putAll(values);
        byte[] stored = ByteBufUtil.getBytes(sections.annotations());
        ProtonBuffer in = TypeCodec.view(stored, 0, stored.length);
        ByteBuf kept = Unpooled.buffer(stored.length);
        int count = 0;
        while (in.isReadable()) {
            int start = in.getReadOffset();
            String name = String.valueOf(codec.read(in));
            codec.read(in);
            if (!values.containsKey(name)) {
                kept.writeBytes(stored, start, in.getReadOffset() - start);
                count++;
            }
        }
        return new StoredSections(
                sections.header(), count, kept, sections.prefix(), sections.footer());
    }

    /**
     * Removes the lifetime of a dead letter, because JMS clients discard messages that have
     * expired.
     */
    private StoredSections withoutExpiry(StoredSections sections) {
        Header header = sections.header().clearTimeToLive();
        byte[] prefix = ByteBufUtil.getBytes(sections.prefix());
        ProtonBuffer in = TypeCodec.view(prefix, 0, prefix.length);
        if (in.isReadable()
                && codec.readDescriptor(in) == Properties.class
                && codec.read(in.setReadOffset(0)) instanceof Properties properties
                && properties.hasAbsoluteExpiryTime()) {
            ByteBuf changed = Unpooled.buffer(prefix.length);
            properties.clearAbsoluteExpiryTime();
            codec.write(properties, changed);
            changed.writeBytes(prefix, in.getReadOffset(), in.getReadableBytes());
            return new StoredSections(
                    header,
                    sections.annotationCount(),
                    sections.annotations(),
                    changed,
                    sections.footer());
        }
        return sections;
    }

    private static void addDeaths(FieldTable headers, Map<String, @Nullable Object> added) {
        headers.values()
                .forEach(
                        (name, value) -> {
                            if (AnnotationNames.isDeathSummary(name)) {
                                added.put(name, FieldConversion.fromField(value));
                            } else if (name.equals(ForeignMessage.DEATH_HEADER)
                                    && FieldConversion.fromField(value) instanceof List<?> deaths) {
                                added.put(
                                        AnnotationNames.DEATHS,
                                        deaths.stream()
                                                .filter(Map.class::isInstance)
                                                .map(it -> death((Map<?, ?>) it))
                                                .toArray(Map<?, ?>[]::new));
                            }
                        });
    }

    /** Converts an entry of x-death to the form that RabbitMQ 4 gives it. */
    private static Map<Symbol, Object> death(Map<?, ?> fields) {
        Map<Symbol, Object> death = new LinkedHashMap<>();
        fields.forEach(
                (name, value) ->
                        death.put(
                                Symbol.valueOf(
                                        name.equals("time") ? "first-time" : name.toString()),
                                switch (value) {
                                    case String reason when name.equals("reason") ->
                                            Symbol.valueOf(reason);
                                    case Long count -> UnsignedLong.valueOf(count);
                                    case List<?> keys ->
                                            keys.stream()
                                                    .map(String::valueOf)
                                                    .toArray(String[]::new);
                                    case null, default -> value;
                                }));
        return death;
    }

    private void writeAnnotations(
            StoredSections sections, Map<String, @Nullable Object> added, ByteBuf out) {
        beginSection(MessageAnnotations.DESCRIPTOR_CODE, EncodingCodes.MAP32, out);
        int sizeIndex = out.writerIndex();
        out.writeInt(0)
                .writeInt(2 * (sections.annotationCount() + added.size()))
                .writeBytes(sections.annotations());
        added.forEach(
                (name, value) -> {
                    out.writeByte(EncodingCodes.SYM8)
                            .writeByte(ByteBufUtil.utf8Bytes(name))
                            .writeCharSequence(name, UTF_8);
                    codec.write(value, out);
                });
        out.setInt(sizeIndex, out.writerIndex() - sizeIndex - Integer.BYTES);
    }

    /** Writes the descriptor of a section, and the format code of its value. */
    static void beginSection(UnsignedLong descriptor, byte formatCode, ByteBuf out) {
        out.writeByte(EncodingCodes.DESCRIBED_TYPE_INDICATOR)
                .writeByte(EncodingCodes.SMALLULONG)
                .writeByte(descriptor.intValue())
                .writeByte(formatCode);
    }
}
