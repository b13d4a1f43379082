// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.List;

/**
 * Decodes frames into packets. One decoder may serve all connections of a thread: its only state
 * between frames is a reused {@link Publish} and {@link Acknowledgement}.
 */
public final class PacketDecoder {
    private static final int CONNECT_RESERVED = 0x01;
    private static final int CONNECT_CLEAN_START = 0x02;
    private static final int CONNECT_WILL = 0x04;
    private static final int CONNECT_WILL_QOS = 0x18;
    private static final int CONNECT_WILL_RETAIN = 0x20;
    private static final int CONNECT_PASSWORD = 0x40;
    private static final int CONNECT_USER_NAME = 0x80;

    private final PacketReader reader = new PacketReader();
    private final Publish publish = new Publish();
    private final Acknowledgement acknowledgement = new Acknowledgement();

    /**
     * Decodes the frame at the reader index and advances the index past it.
     *
     * @param in borrowed; must contain the whole frame
     * @param frameLength the result of {@link FixedHeader#frameLength}
     * @param version the connection's protocol version; a CONNECT specifies its own
     */
    public Decoded decode(ByteBuf in, int frameLength, ProtocolVersion version) {
        int start = in.readerIndex();
        int end = start + frameLength;
        int first = in.getUnsignedByte(start);
        int headerLength = 2;
        while (in.getByte(start + headerLength - 1) < 0) {
            headerLength++;
        }
        in.readerIndex(end);
        reader.begin(in, start + headerLength, end, version);
        checkHeader(first, frameLength - headerLength, headerLength, version);
        PacketType type = PacketType.of(first);
        if (type == null || reader.failed()) {
            return reader.finish(Ping.REQUEST);
        }
        return switch (type) {
            case CONNECT -> connect();
            case CONNACK -> connAck();
            case PUBLISH -> publish(first & 0x0F, version);
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> acknowledgement(type, version);
            case SUBSCRIBE -> subscribe(version);
            case SUBACK -> subAck(version);
            case UNSUBSCRIBE -> unsubscribe(version);
            case UNSUBACK -> unsubAck(version);
            case PINGREQ -> reader.finish(Ping.REQUEST);
            case PINGRESP -> reader.finish(Ping.RESPONSE);
            case DISCONNECT -> disconnect(version);
            case AUTH -> auth(version);
        };
    }

    private void checkHeader(int first, int remaining, int headerLength, ProtocolVersion version) {
        PacketType type = PacketType.of(first);
        // MQTT 3.1 sets DUP on a repeated PUBREL, SUBSCRIBE or UNSUBSCRIBE, and reserves no flags.
        boolean fixedFlags = type != PacketType.PUBLISH && version != ProtocolVersion.V3_1;
        if (type == null) {
            reader.malformed("packet type 0 is reserved");
        } else if (fixedFlags && first != type.firstByte()) {
            reader.malformed(type + " with invalid flags " + (first & 0x0F)); // [MQTT-2.1.3-1]
        } else if (headerLength - 1 > VariableByteInteger.size(remaining)) {
            reader.malformed("remaining length longer than needed"); // [MQTT-1.5.5-1]
        }
    }

    // CONNECT, 3.1

    private Decoded connect() {
        reader.version(ProtocolVersion.V3_1_1);
        String name = reader.readText();
        int level = reader.readByte();
        ProtocolVersion version = protocol(name, level);
        int flags = reader.readByte();
        checkConnectFlags(flags, version);
        int keepAliveSeconds = reader.readShort();
        Properties properties = properties(PacketType.CONNECT, version);
        String clientId = reader.readText();
        Will will = (flags & CONNECT_WILL) != 0 ? will(flags, version) : null;
        String userName =
                hasCredential(flags, CONNECT_USER_NAME, version) ? reader.readText() : null;
        byte[] password =
                hasCredential(flags, CONNECT_PASSWORD, version) ? reader.readBinary() : null;
        return reader.finish(
                new Connect(
                        version,
                        (flags & CONNECT_CLEAN_START) != 0,
                        keepAliveSeconds,
                        clientId,
                        properties,
                        will,
                        userName,
                        password,
                        (level & Connect.BRIDGE_BIT) != 0));
    }

    /** In MQTT 3.1, a packet may end before a user name or password that its flags announce. */
    private boolean hasCredential(int flags, int flag, ProtocolVersion version) {
        return (flags & flag) != 0 && (version != ProtocolVersion.V3_1 || reader.remaining() > 0);
    }

    private ProtocolVersion protocol(String name, int level) {
        boolean knownName = false;
        for (ProtocolVersion version : ProtocolVersion.values()) {
            if (version.protocolName().equals(name)) {
                knownName = true;
                if (version.level() == (version.isV5() ? level : level & ~Connect.BRIDGE_BIT)) {
                    reader.version(version);
                    return version;
                }
            }
        }
        if (knownName) {
            String text =
                    "protocol "
                            + name
                            + " with level "
                            + level
                            + " is not supported; use MQTT 3.1, 3.1.1 or 5.0";
            reader.fail(ReasonCode.UNSUPPORTED_PROTOCOL_VERSION, text); // 3.1.1, [3.1.2-2]
        } else {
            reader.malformed("protocol name is not MQTT"); // [MQTT-3.1.2-1]
        }
        return ProtocolVersion.V3_1_1;
    }

    private void checkConnectFlags(int flags, ProtocolVersion version) {
        boolean will = (flags & CONNECT_WILL) != 0;
        boolean strict = version != ProtocolVersion.V3_1; // MQTT 3.1 ignores unused flags.
        if (strict && (flags & CONNECT_RESERVED) != 0) {
            reader.malformed("reserved connect flag is set"); // [MQTT-3.1.2-3]
        } else if (strict && !will && (flags & (CONNECT_WILL_QOS | CONNECT_WILL_RETAIN)) != 0) {
            reader.malformed("will QoS or retain without a will"); // [MQTT-3.1.2-11], [-13]
        } else if (will && (flags & CONNECT_WILL_QOS) == CONNECT_WILL_QOS) {
            reader.malformed("will QoS 3 is invalid"); // [MQTT-3.1.2-12]
        } else if (!version.isV5()
                && (flags & (CONNECT_USER_NAME | CONNECT_PASSWORD)) == CONNECT_PASSWORD) {
            reader.malformed("password without user name"); // 3.1.1, [MQTT-3.1.2-22]
        }
    }

    private Will will(int flags, ProtocolVersion version) {
        Properties properties =
                version.isV5() ? reader.readProperties(Property.Place.WILL) : Properties.EMPTY;
        String topic = reader.readTopic();
        byte[] payload = reader.readBinary();
        int qos = (flags & CONNECT_WILL_QOS) >> 3;
        return new Will(topic, qos, (flags & CONNECT_WILL_RETAIN) != 0, payload, properties);
    }

    // PUBLISH and its acknowledgements, 3.3 to 3.7

    private Decoded publish(int flags, ProtocolVersion version) {
        publish.reset(reader.bytes(), flags);
        int qos = publish.qos();
        if (qos == 3) {
            reader.malformed("QoS 3 is invalid"); // [MQTT-3.3.1-4]
        } else if (qos == 0 && publish.isDuplicate()) {
            reader.malformed("DUP must not be set with QoS 0"); // [MQTT-3.3.1-2]
        }
        int start = reader.position();
        long hash = reader.skipTopic();
        publish.topic(start + 2, reader.position() - start - 2, (int) hash);
        if (qos > 0) {
            publish.packetId(reader.readPacketId());
        }
        if (version.isV5()) {
            reader.readProperties(PacketType.PUBLISH.bit(), publish.properties());
        }
        checkTopicPresent();
        publish.payload(reader.position(), reader.remaining());
        return reader.skipRest(publish);
    }

    private void checkTopicPresent() {
        if (publish.topicLength() == 0 && !publish.properties().has(Property.TOPIC_ALIAS)) {
            // 3.3.2.1, and [MQTT-4.7.3-1] of 3.1.1
            reader.fail(ReasonCode.PROTOCOL_ERROR, "empty topic name and no topic alias");
        }
    }

    private Decoded acknowledgement(PacketType type, ProtocolVersion version) {
        acknowledgement.reset(type, reader.readPacketId());
        if (version.isV5() && reader.remaining() > 0) {
            acknowledgement.reason(reason(type));
            if (reader.remaining() > 0) {
                reader.readProperties(type.bit(), acknowledgement.properties());
            }
        }
        return reader.finish(acknowledgement);
    }

    // SUBSCRIBE, UNSUBSCRIBE and their acknowledgements, 3.8 to 3.11

    private Decoded subscribe(ProtocolVersion version) {
        int packetId = reader.readPacketId();
        Properties properties = properties(PacketType.SUBSCRIBE, version);
        List<Subscription> filters = new ArrayList<>(4);
        while (reader.remaining() > 0) {
            filters.add(new Subscription(filter(), subscriptionOptions(version)));
        }
        if (filters.isEmpty()) {
            reader.fail(ReasonCode.PROTOCOL_ERROR, "no topic filter"); // [MQTT-3.8.3-2]
        }
        return reader.finish(new Subscribe(packetId, properties, filters));
    }

    private int subscriptionOptions(ProtocolVersion version) {
        int options = reader.readByte();
        int reserved = version.isV5() ? 0xC0 : 0xFC;
        if ((options & 3) == 3) {
            reader.malformed("subscription with QoS 3 is invalid");
        } else if ((options & reserved) != 0) {
            reader.malformed("reserved subscription options are set"); // [MQTT-3.8.3-5]
        } else if ((options & 0x30) == 0x30) {
            reader.fail(ReasonCode.PROTOCOL_ERROR, "retain handling 3 is invalid");
        }
        return options;
    }

    private Decoded unsubscribe(ProtocolVersion version) {
        int packetId = reader.readPacketId();
        Properties properties = properties(PacketType.UNSUBSCRIBE, version);
        List<String> filters = new ArrayList<>(4);
        while (reader.remaining() > 0) {
            filters.add(filter());
        }
        if (filters.isEmpty()) {
            reader.fail(ReasonCode.PROTOCOL_ERROR, "no topic filter"); // [MQTT-3.10.3-2]
        }
        return reader.finish(new Unsubscribe(packetId, properties, filters));
    }

    private String filter() {
        String filter = reader.readText();
        if (!TopicSyntax.isFilter(filter)) {
            String text = filter.isEmpty() ? "empty topic filter" : "misplaced wildcard";
            reader.fail(ReasonCode.TOPIC_FILTER_INVALID, text); // [MQTT-4.7.1-1], [MQTT-4.7.3-1]
        }
        return filter;
    }

    private Decoded subAck(ProtocolVersion version) {
        int packetId = reader.readPacketId();
        Properties properties = properties(PacketType.SUBACK, version);
        List<ReasonCode> reasons = reasons(PacketType.SUBACK);
        return reader.finish(new SubAck(packetId, properties, reasons));
    }

    private Decoded unsubAck(ProtocolVersion version) {
        int packetId = reader.readPacketId();
        Properties properties = properties(PacketType.UNSUBACK, version);
        List<ReasonCode> reasons = version.isV5() ? reasons(PacketType.UNSUBACK) : List.of();
        return reader.finish(new UnsubAck(packetId, properties, reasons));
    }

    private List<ReasonCode> reasons(PacketType type) {
        List<ReasonCode> reasons = new ArrayList<>(4);
        while (reader.remaining() > 0) {
            reasons.add(reason(type));
        }
        return reasons;
    }

    // CONNACK, DISCONNECT and AUTH, 3.2, 3.14 and 3.15

    private Decoded connAck() {
        ProtocolVersion version = reader.version();
        int flags = reader.readByte();
        if ((flags & 0xFE) != 0) {
            reader.malformed("reserved connect acknowledge flags are set"); // [MQTT-3.2.2-1]
        }
        ReasonCode reason =
                version.isV5() ? reason(PacketType.CONNACK) : ConnAck.reasonOf(reader.readByte());
        Properties properties = properties(PacketType.CONNACK, version);
        return reader.finish(new ConnAck(flags == 1, reason, properties));
    }

    private Decoded disconnect(ProtocolVersion version) {
        boolean bare = !version.isV5() || reader.remaining() == 0;
        ReasonCode reason = bare ? ReasonCode.SUCCESS : reason(PacketType.DISCONNECT);
        return reader.finish(new Disconnect(reason, trailingProperties(PacketType.DISCONNECT)));
    }

    private Decoded auth(ProtocolVersion version) {
        if (!version.isV5()) {
            reader.malformed("packet type 15 is reserved in MQTT 3.1.1");
        }
        ReasonCode reason = reader.remaining() == 0 ? ReasonCode.SUCCESS : reason(PacketType.AUTH);
        return reader.finish(new Auth(reason, trailingProperties(PacketType.AUTH)));
    }

    private Properties trailingProperties(PacketType type) {
        boolean absent = !reader.version().isV5() || reader.remaining() == 0;
        return absent ? Properties.EMPTY : reader.readProperties(type.bit());
    }

    private Properties properties(PacketType type, ProtocolVersion version) {
        return version.isV5() ? reader.readProperties(type.bit()) : Properties.EMPTY;
    }

    private ReasonCode reason(PacketType type) {
        int value = reader.readByte();
        ReasonCode reason = ReasonCode.of(value);
        if (reason == null || !reason.isAllowedIn(type)) {
            reader.fail(ReasonCode.PROTOCOL_ERROR, type + " with invalid reason code " + value);
            return ReasonCode.UNSPECIFIED_ERROR;
        }
        return reason;
    }
}
