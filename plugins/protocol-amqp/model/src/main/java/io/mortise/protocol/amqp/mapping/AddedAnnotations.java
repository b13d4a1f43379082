// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.spi.queue.QueueDelivery;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/**
 * The annotations that AMQP 1.0 consumers have added to a message with the outcome {@code
 * modified}. Its queue keeps them as the message's note, and its dead letter as a header.
 */
public final class AddedAnnotations {
    /** The header of a dead letter with the table of these annotations. */
    public static final String HEADER = "x-mortise-annotations";

    private AddedAnnotations() {}

    public static FieldTable of(QueueDelivery delivery) {
        byte[] note = delivery.note();
        return note == null ? FieldTable.EMPTY : FieldTable.read(Unpooled.wrappedBuffer(note));
    }

    /** Returns those in the headers of a dead letter. */
    public static FieldTable of(FieldTable headers) {
        FieldValue table = headers.get(HEADER);
        return table != null && table.value() instanceof FieldTable added
                ? added
                : FieldTable.EMPTY;
    }

    public static byte[] toNote(FieldTable annotations) {
        ByteBuf out = Unpooled.buffer();
        annotations.write(out);
        return ByteBufUtil.getBytes(out);
    }

    /** Returns properties that show the annotations as headers, and keep them for a dead letter. */
    static BasicProperties addTo(BasicProperties properties, FieldTable added) {
        FieldTable headers = properties.headers();
        return properties
                .change()
                .headers(headers.withAll(added).with(HEADER, of(headers).withAll(added)))
                .build();
    }
}
