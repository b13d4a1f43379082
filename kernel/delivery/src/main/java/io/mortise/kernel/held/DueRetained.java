// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.record.PublisherIdentity;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Makes due messages with the retain flag the retained messages of their addresses. Stateless. */
final class DueRetained {
    private DueRetained() {}

    static boolean isRetained(HeldMessage message) {
        return message.brokerBuilt()
                && message.headers().stream()
                        .anyMatch(it -> it.name().equals(HeaderNames.RETAINED));
    }

    /**
     * Reports the retained messages of an appended batch to the sink, whose lock the caller holds.
     * A repetition after a crash reports the same epoch and offsets, so it replaces no newer
     * message.
     */
    static List<RetainedSink.Copy> place(
            RetainedSink sink,
            Partition log,
            Placement placement,
            List<HeldMessage> messages,
            long nowMillis) {
        List<RetainedSink.Copy> copies = new ArrayList<>();
        int epoch =
                placement.duplicate() || placement.leaderEpoch() < 0
                        ? epochAt(log, placement.baseOffset())
                        : placement.leaderEpoch();
        for (int i = 0; i < messages.size(); i++) {
            if (isRetained(messages.get(i))) {
                copies.add(
                        sink.placed(
                                message(log.topic(), messages.get(i)),
                                log.topic(),
                                log.index(),
                                epoch,
                                placement.baseOffset() + i,
                                nowMillis));
            }
        }
        return copies;
    }

    private static int epochAt(Partition log, long offset) {
        int epoch = log.leaderEpoch();
        while (epoch > 0) {
            Partition.EpochEnd earlier = log.endOffsetOf(epoch - 1);
            if (earlier.endOffset() <= offset) {
                break;
            }
            epoch = earlier.leaderEpoch();
        }
        return epoch;
    }

    /** Returns a message whose QoS, retain flag and expiry are in its headers already. */
    private static Message message(Topic topic, HeldMessage held) {
        List<Header> headers = new ArrayList<>();
        for (HeldMessage.Property header : held.headers()) {
            byte[] value = header.value();
            if (value != null
                    && !header.name().equals(HeaderNames.ORIGIN)
                    && !PublisherIdentity.isHeader(header.name())) {
                headers.add(new Header(header.name(), value));
            }
        }
        byte[] value = held.value();
        return new Message(
                Address.of(address(topic, held.key())),
                value == null ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(value),
                headers,
                (byte) 1,
                false,
                -1);
    }

    private static String address(Topic topic, byte @Nullable [] key) {
        if (key == null) {
            return topic.name();
        }
        return (topic.name().equals(TopicNames.CATCH_ALL) ? "" : topic.name() + "/")
                + new String(key, UTF_8);
    }
}
