// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * Marks a message of a delayed exchange that is routed when it is due. It is stored in the header
 * {@code m.L}, as a field table.
 *
 * @param mayPassAmqTopic true if the publisher's right to write its keys to {@code amq.topic} was
 *     checked. A later binding must not lead any other message there
 * @param refusedBy the full queues that have refused the message when it was published
 * @param exchanges the delayed exchanges that a message at {@link Addresses#DEFERRED} has reached
 *     through other exchanges. Empty if it was published to a delayed exchange, and has its address
 */
public record DeferredRouting(
        boolean mayPassAmqTopic, List<String> refusedBy, List<String> exchanges) {
    private static final char LETTER = 'L';
    private static final String CHECKED = "checked";
    private static final String REFUSED_BY = "refused";
    private static final String EXCHANGES = "exchanges";

    /** Returns the mark of a borrowed message, or null if it has none. */
    public static @Nullable DeferredRouting of(StoredMessage message) {
        ByteBuf value = message.reserved(LETTER);
        if (value == null) {
            return null;
        }
        FieldTable fields = FieldTable.read(value.duplicate());
        return new DeferredRouting(
                fields.get(CHECKED) != null,
                RoutingKeys.texts(fields, REFUSED_BY),
                RoutingKeys.texts(fields, EXCHANGES));
    }

    /** Returns the log header. */
    public Header header() {
        FieldTable fields =
                mayPassAmqTopic ? FieldTable.of(Map.of(CHECKED, true)) : FieldTable.EMPTY;
        if (!exchanges.isEmpty()) {
            fields = fields.with(EXCHANGES, exchanges);
        }
        ByteBuf out = Unpooled.buffer();
        (refusedBy.isEmpty() ? fields : fields.with(REFUSED_BY, refusedBy)).write(out);
        return new Header(HeaderNames.RESERVED_PREFIX + LETTER, ByteBufUtil.getBytes(out));
    }
}
