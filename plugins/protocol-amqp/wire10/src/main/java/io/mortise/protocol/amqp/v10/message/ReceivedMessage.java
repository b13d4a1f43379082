// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.DeliveryAnnotations;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A message as a client sent it (AMQP 1.0, 3.2). The body is located, but not decoded. */
public final class ReceivedMessage {
    /**
     * The maximum size of all sections apart from the body, and of a body that the broker decodes.
     */
    public static final int MAX_DECODED_BYTES = 128 * 1024;

    private static final List<Class<?>> SECTION_ORDER =
            List.of(
                    Header.class,
                    DeliveryAnnotations.class,
                    MessageAnnotations.class,
                    Properties.class,
                    ApplicationProperties.class,
                    Data.class,
                    AmqpSequence.class,
                    AmqpValue.class,
                    Footer.class);

    private final TypeCodec codec;
    private final byte[] bytes;
    private final int end;
    private final Map<String, @Nullable Object> annotations = new LinkedHashMap<>();
    private final Map<String, @Nullable Object> applicationProperties = new LinkedHashMap<>();
    private ByteBuf keptAnnotations = Unpooled.EMPTY_BUFFER;
    private Header header = new Header();
    private Properties properties = new Properties();
    private @Nullable Class<?> bodyType;
    private BodyKind bodyKind = BodyKind.BINARY;
    private int decodedBytes;
    private int bareStart;
    private int bodyStart;
    private int contentStart;
    private int footerStart;

    /** The forms in which a body is stored as the value of a record. */
    enum BodyKind {
        BINARY,
        TEXT,
        ENCODED
    }

    /**
     * Parses the message in a part of an array, which must not change afterwards.
     *
     * @throws ConditionException if it is malformed or too large
     */
    public ReceivedMessage(TypeCodec codec, byte[] bytes, int from, int to) {
        this.codec = codec;
        this.bytes = bytes;
        this.end = to;
        this.bareStart = from;
        this.footerStart = to;
        ProtonBuffer in = TypeCodec.view(bytes, from, to);
        int previous = -1;
        while (in.isReadable()) {
            int start = in.getReadOffset();
            Class<?> type = codec.readDescriptor(in);
            int position = SECTION_ORDER.indexOf(type);
            boolean repeatable = type == Data.class || type == AmqpSequence.class;
            if (position < previous || (position == previous && !repeatable)) {
                throw malformed("a section is unknown, repeated or out of order");
            }
            previous = position;
            int valueStart = in.getReadOffset();
            codec.skip(in);

            if (repeatable || type == AmqpValue.class) {
                locateBody(type, start, valueStart);
            } else {
                readSection(type, start, valueStart, in.getReadOffset());
            }
        }
        if (bodyType == null) {
            contentStart = footerStart;
        }
    }

    private void locateBody(Class<?> type, int start, int valueStart) {
        boolean first = bodyType == null;
        if (!first && bodyType != type) {
            throw malformed("the body has sections of different types");
        }
        bodyType = type;
        bodyStart = first ? start : bodyStart;
        byte code = bytes[valueStart];
        int framingBytes =
                switch (code) {
                    case EncodingCodes.NULL -> 1;
                    case EncodingCodes.VBIN8, EncodingCodes.STR8 -> 2;
                    case EncodingCodes.VBIN32, EncodingCodes.STR32 -> 5;
                    default -> 0;
                };
        boolean text = code == EncodingCodes.STR8 || code == EncodingCodes.STR32;
        if (type == Data.class && (framingBytes == 0 || text)) {
            throw malformed("a data section is not binary");
        }
        if (first && framingBytes > 0) {
            bodyKind = text ? BodyKind.TEXT : BodyKind.BINARY;
            contentStart = valueStart + framingBytes;
        } else {
            bodyKind = BodyKind.ENCODED;
            contentStart = bodyStart;
        }
    }

    private void readSection(Class<?> type, int start, int valueStart, int sectionEnd) {
        countDecoded(sectionEnd - start);
        ProtonBuffer in = TypeCodec.view(bytes, start, sectionEnd);
        if (type == Footer.class) {
            footerStart = start;
        } else if (type == Properties.class) {
            properties = (Properties) requireNonNull(codec.read(in));
        } else if (type == ApplicationProperties.class) {
            for (int i = codec.readMapSize(in.setReadOffset(valueStart)); i > 0; i--) {
                applicationProperties.put(String.valueOf(codec.read(in)), codec.read(in));
            }
        } else {
            bareStart = sectionEnd;
            if (type == Header.class) {
                header = (Header) requireNonNull(codec.read(in));
            } else if (type == MessageAnnotations.class) {
                readAnnotations(in.setReadOffset(valueStart));
            }
        }
    }

    /** Keeps the encoded entries, because decoding loses some types. */
    private void readAnnotations(ProtonBuffer in) {
        keptAnnotations = Unpooled.buffer(in.getReadableBytes());
        for (int i = codec.readMapSize(in); i > 0; i--) {
            int start = in.getReadOffset();
            String name = String.valueOf(codec.read(in));
            Object value = codec.read(in);
            if (!AnnotationNames.isSetByBroker(name) && !annotations.containsKey(name)) {
                annotations.put(name, value);
                keptAnnotations.writeBytes(bytes, start, in.getReadOffset() - start);
            }
        }
    }

    private void countDecoded(int length) {
        decodedBytes += length;
        if (decodedBytes > MAX_DECODED_BYTES) {
            throw new ConditionException(
                    LinkError.MESSAGE_SIZE_EXCEEDED,
                    "the properties and annotations of a message, or a whole request, may have at"
                            + " most "
                            + MAX_DECODED_BYTES
                            + " bytes");
        }
    }

    private static ConditionException malformed(String problem) {
        return new ConditionException(AmqpError.DECODE_ERROR, "malformed message: " + problem);
    }

    Header header() {
        return header;
    }

    Map<String, @Nullable Object> annotations() {
        return annotations;
    }

    public Properties properties() {
        return properties;
    }

    Map<String, @Nullable Object> applicationProperties() {
        return applicationProperties;
    }

    BodyKind bodyKind() {
        return bodyKind;
    }

    /** Returns the user id as text, or null if it is absent or empty. */
    public @Nullable String userId() {
        Binary id = properties.getUserId();
        return id == null || id.getLength() == 0 ? null : new String(id.asByteArray(), UTF_8);
    }

    /**
     * Returns the address to which the message is sent.
     *
     * @param target the address of its link, or null if the link has none
     */
    public NodeAddress address(@Nullable NodeAddress target) {
        return (target == null ? to() : target).forSubject(properties.getSubject());
    }

    /** Returns the address in the property {@code to}, or throws if there is none. */
    private NodeAddress to() {
        if (properties.getTo() == null) {
            throw new ConditionException(
                    AmqpError.PRECONDITION_FAILED,
                    "a message on a link without a target address needs the property 'to'");
        }
        return NodeAddress.parse(
                properties.getTo(),
                NodeAddress.Kind.ofAnnotation(annotations.get(AnnotationNames.JMS_DESTINATION)));
    }

    /** Returns the given routing key, followed by those of the annotation {@code x-cc}. */
    public RoutingKeys routingKeys(String key) {
        List<String> keys = new ArrayList<>(1);
        keys.add(key);
        Object copies = FieldConversion.toField(annotations.get("x-cc"));
        if (copies instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            list.forEach(it -> keys.add(NodeAddress.checkName((String) it)));
        } else if (copies != null) {
            throw ConditionException.invalid("the annotation x-cc must be a list of strings");
        }
        return new RoutingKeys(keys, List.of(), false);
    }

    /** Returns the value of the message's record. The buffer need not be released. */
    public ByteBuf content() {
        return slice(contentStart, footerStart);
    }

    /** Decodes the body of a request. Returns null if it is not an amqp-value section. */
    public @Nullable Object value() {
        if (bodyType != AmqpValue.class) {
            return null;
        }
        countDecoded(footerStart - bodyStart);
        ProtonBuffer in = TypeCodec.view(bytes, bodyStart, footerStart);
        codec.readDescriptor(in);
        return codec.read(in);
    }

    StoredSections sections() {
        return new StoredSections(
                header,
                annotations.size(),
                keptAnnotations,
                slice(bareStart, contentStart),
                slice(footerStart, end));
    }

    private ByteBuf slice(int from, int to) {
        return Unpooled.wrappedBuffer(bytes, from, to - from);
    }
}
