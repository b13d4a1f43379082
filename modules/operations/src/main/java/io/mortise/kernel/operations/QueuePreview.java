// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.delivery.message.BrowsedMessage;
import io.mortise.kernel.queue.WaitingMessages.Run;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Reads the first messages of a queue without consuming them. The caller must be allowed to consume
 * from the queue, or to read those messages in their topics. Messages of a topic that the caller is
 * denied are omitted. Blocks.
 */
final class QueuePreview {
    private static final int DEFAULT_MESSAGES = 100;
    private static final int MAX_MESSAGES = 1_000;
    private static final long MAX_BYTES = 8 << 20;

    private final AdminCall call;
    private final AdministeredQueue queue;
    private final MessageBrowser browser;
    private final Predicate<StoredMessage> readable;
    private final int limit;
    private final int valueBytes;
    private long bytes;

    QueuePreview(AdminCall call, AdministeredQueue queue, MessageBrowser browser) {
        AdminCall.Query query = call.query("limit", "valueBytes");
        this.call = call;
        this.queue = queue;
        this.browser = browser;
        this.readable = readable(call, queue);
        this.limit = (int) query.number("limit", DEFAULT_MESSAGES, 1, MAX_MESSAGES);
        this.valueBytes = (int) query.number("valueBytes", Integer.MAX_VALUE, 0, Integer.MAX_VALUE);
    }

    static Predicate<StoredMessage> readable(AdminCall call, AdministeredQueue queue) {
        ProtocolQueues protocol = queue.protocol();
        if (protocol != null) {
            return protocol.readableBy(
                    call.principal(), call.rights().host(), queue.queue().spec().name());
        } else if (queue.isShared()) {
            return _ -> true; // Each row needs the right to read its topic.
        }
        Predicate<String> denied = call.rights().readDenials(call.principal());
        return message -> !denied.test(message.address().toString());
    }

    /** Returns the messages in the order of delivery. */
    List<Map<String, Object>> rows() {
        var scan = QueueScan.inDeliveryOrder(queue.waiting(), browser);
        List<Map<String, Object>> rows = new ArrayList<>();
        while (rows.size() < limit && bytes < MAX_BYTES) {
            List<Run> runs = scan.next(limit - rows.size());
            if (runs.isEmpty()) {
                break;
            }
            read(runs, rows);
        }
        return rows;
    }

    private void read(List<Run> runs, List<Map<String, Object>> rows) {
        for (Run run : runs) {
            Topic topic = run.partition().topic();
            boolean room =
                    browser.pick(
                            run.partition(),
                            run.offsets(),
                            (message, stored) -> {
                                if (!readable.test(stored)) {
                                    return true;
                                }
                                rows.add(row(topic, message, stored));
                                bytes += Math.min(valueBytes, stored.payload().readableBytes());
                                return bytes < MAX_BYTES;
                            });
            if (!room) {
                break;
            }
        }
    }

    private Map<String, Object> row(Topic topic, BrowsedMessage message, StoredMessage stored) {
        if (queue.isShared()) {
            // Only the topic rules apply, as they do for the subscribers.
            call.require(Operation.READ, ResourceType.TOPIC, message.address());
        } else if (!call.allows(Operation.READ, ResourceType.TOPIC, message.address())) {
            call.require(Operation.READ, ResourceType.QUEUE, queue.description().name());
        }
        Map<String, Object> row = MessageRoutes.row(topic, message, valueBytes);
        Death death = queue.deathOf(stored);
        if (death != null) {
            Map<String, Object> told = new LinkedHashMap<>();
            told.put("reason", death.reason());
            told.put("queue", death.queue());
            told.put("count", death.count());
            told.put("time", death.timeMillis());
            row.put("death", told);
        }
        return row;
    }
}
