// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import com.google.protobuf.ByteString;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A gRPC message with its system properties. Absent strings are empty. Times are in milliseconds,
 * or -1 if absent.
 *
 * @param bornMillis the creation time since the epoch; {@code deliveryMillis} also counts from the
 *     epoch
 * @param recoveryMillis the delay between the send and the first transaction check
 */
public record Message(
        Resource topic,
        Map<String, String> userProperties,
        ByteString body,
        boolean gzip,
        MessageType type,
        String id,
        String tag,
        List<String> keys,
        String group,
        String traceContext,
        String bornHost,
        long bornMillis,
        long deliveryMillis,
        long recoveryMillis,
        int queueId) {
    private static final int MD5_DIGEST = 2;
    private static final int IDENTITY = 1;
    private static final int GZIP = 2;

    /**
     * The delivery metadata that a consumer receives with a message.
     *
     * @param attempt the delivery attempt, starting at 1
     * @param deadTopic the original topic of a dead letter; {@code deadId} is its original message
     *     id
     */
    public record Stored(
            long offset,
            long storeMillis,
            int attempt,
            String receiptHandle,
            long invisibleMillis,
            String deadTopic,
            String deadId) {}

    static Message read(ProtobufFields fields) {
        Map<String, String> user = new LinkedHashMap<>();
        fields.messages(2, entry -> Map.entry(entry.text(1), entry.text(2)))
                .forEach(entry -> user.put(entry.getKey(), entry.getValue()));
        ProtobufFields system = fields.message(3);
        return new Message(
                Resource.read(fields.message(1)),
                user,
                fields.bytes(4),
                system.int32(5) == GZIP,
                system.has(21)
                        ? MessageType.LITE
                        : system.has(22) ? MessageType.PRIORITY : MessageType.of(system.int32(6)),
                system.text(3),
                system.text(1),
                system.texts(2),
                system.text(17),
                system.text(18),
                system.text(8),
                system.millis(7),
                system.millis(11),
                system.millis(19),
                system.int32(13));
    }

    Encoder write(Stored stored) {
        var system = new Encoder().text(1, tag);
        keys.forEach(key -> system.text(2, key));
        system.text(3, id)
                .message(4, new Encoder().number(1, MD5_DIGEST).text(2, checksum()))
                .number(5, gzip ? GZIP : IDENTITY)
                .number(6, type.number())
                .millis(7, bornMillis)
                .text(8, bornHost)
                .millis(9, stored.storeMillis)
                .millis(11, deliveryMillis)
                .text(12, stored.receiptHandle)
                .number(13, queueId)
                .number(14, stored.offset)
                .millis(15, stored.invisibleMillis)
                .number(16, stored.attempt)
                .text(17, group)
                .text(18, traceContext);
        if (!stored.deadTopic.isEmpty()) {
            system.message(20, new Encoder().text(1, stored.deadTopic).text(2, stored.deadId));
        }
        var message = new Encoder().message(1, topic.write());
        userProperties.forEach(
                (name, value) -> message.message(2, new Encoder().text(1, name).text(2, value)));
        return message.message(3, system).bytes(4, body);
    }

    /**
     * Returns the MD5 digest of the body. CRC-32 is not used, because each client language formats
     * it differently.
     */
    private String checksum() {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update(body.asReadOnlyByteBuffer());
            return HexFormat.of().withUpperCase().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException absent) {
            throw new IllegalStateException("this JDK does not provide the MD5 algorithm", absent);
        }
    }
}
