// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import io.mortise.spi.queue.SelectorValues;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.HexFormat;
import java.util.UUID;

/** The values that a JMS application sees in a message, by the AMQP JMS mapping. */
final class JmsFields {
    private static final String ID = "ID:";
    private static final String TYPED_ID = "ID:AMQP_";

    private JmsFields() {}

    /** Returns those values for selectors. */
    static SelectorValues selectorValues(ReceivedMessage message, String containerId) {
        Properties sent = message.properties();
        var values = new SelectorValues();
        values.put(SelectorValues.PUBLISHER, containerId);
        values.put(
                "JMSDeliveryMode", message.header().isDurable() ? "PERSISTENT" : "NON_PERSISTENT");
        values.put("JMSPriority", Math.min(9, message.header().getPriority() & 0xFF));
        values.put("JMSTimestamp", sent.getCreationTime());
        values.put(
                "JMSMessageID",
                sent.getMessageId() instanceof String id && !id.startsWith(ID)
                        ? TYPED_ID + "NO_PREFIX:" + id
                        : idText(sent.getMessageId()));
        values.put("JMSCorrelationID", idText(sent.getCorrelationId()));
        values.put("JMSType", sent.getSubject());
        values.put("JMSXGroupID", sent.getGroupId());
        values.put("JMSXUserID", message.userId());
        if (sent.hasGroupSequence()) {
            int signedSequence = (int) sent.getGroupSequence();
            values.put("JMSXGroupSeq", signedSequence);
        }
        message.applicationProperties().forEach((name, value) -> put(values, name, value));
        return values;
    }

    private static void put(SelectorValues values, String name, @Nullable Object value) {
        if (name.equals(PublishMapping.DELAYED_SINCE)) {
            return;
        }
        switch (FieldConversion.toField(value)) {
            case Boolean flag -> values.put(name, flag);
            case Float number -> values.put(name, number.doubleValue());
            case Double number -> values.put(name, number);
            case Number number -> values.put(name, number.longValue());
            case Instant time -> values.put(name, time.toEpochMilli());
            case String text when !isPlainHeader(name) -> values.put(name, text);
            case null, default -> {}
        }
    }

    /**
     * Returns true if a selector finds a string property among the text headers, under the same
     * name.
     */
    private static boolean isPlainHeader(String name) {
        // A dead letter with a new routing key loses the header CC.
        return !name.equals("CC")
                && name.indexOf('.') < 0
                && name.indexOf('-') < 0
                && FieldConversion.isShortString(name);
    }

    private static @Nullable String idText(@Nullable Object id) {
        return switch (id) {
            case null -> null;
            case String text -> text.startsWith(TYPED_ID) ? TYPED_ID + "STRING:" + text : text;
            case UUID uuid -> TYPED_ID + "UUID:" + uuid;
            case Binary binary ->
                    TYPED_ID
                            + "BINARY:"
                            + HexFormat.of()
                                    .withUpperCase()
                                    .formatHex(FieldConversion.bytes(binary));
            default -> TYPED_ID + "ULONG:" + id;
        };
    }
}
