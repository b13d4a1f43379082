// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.protocol.rocketmq.mapping.StoredMessageEncoder;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * Caches the read state of each queue that one connection is reading. Confined to the connection's
 * event loop.
 */
public final class QueueReaders {
    private final Services services;
    private final Executor loop;
    private final InetSocketAddress storeHost;
    private final Map<Partition, Reading> readings = new HashMap<>();
    private boolean closed;

    /** The read state of one queue. */
    public static final class Reading {
        private final Records.Reader reader;
        private final StoredMessageEncoder form;
        private @Nullable Subscription subscription;
        private boolean used;

        private Reading(Records.Reader reader, StoredMessageEncoder form) {
            this.reader = reader;
            this.form = form;
        }

        public Records.Reader reader() {
            return reader;
        }

        public StoredMessageEncoder form() {
            return form;
        }

        /**
         * Returns the filter sent with a pull request. It is recompiled only when the expression or
         * its type changes.
         */
        public Filter filter(String type, String expression, Records records) {
            if (subscription == null
                    || !subscription.type().equals(type)
                    || !subscription.expression().equals(expression)) {
                subscription =
                        new Subscription(
                                type,
                                expression,
                                0,
                                Filter.of(type, expression, records),
                                Fields.NONE);
            }
            return subscription.filter();
        }
    }

    public QueueReaders(Services services, Executor loop, InetSocketAddress storeHost) {
        this.services = services;
        this.loop = loop;
        this.storeHost = storeHost;
    }

    /**
     * Returns the partition's read state. Call this for every read, because idle readers are
     * closed.
     */
    public Reading of(Partition partition) {
        Reading reading = readings.get(partition);
        if (reading == null) {
            reading =
                    new Reading(
                            services.records().reader(partition, loop), form(partition.topic()));
            if (closed) {
                reading.reader.close();
            } else {
                readings.put(partition, reading);
            }
        }
        reading.used = true;
        return reading;
    }

    /** Creates an encoder for the topic's messages. Thread-safe. */
    public StoredMessageEncoder form(Topic topic) {
        return new StoredMessageEncoder(
                topic,
                Objects.requireNonNullElse(
                        services.names().rocketMqName(topic.name()), topic.name()),
                storeHost,
                services.settings().clusterName());
    }

    /** Closes the readers that have not been used since the previous call. */
    public void closeIdle() {
        for (Iterator<Reading> each = readings.values().iterator(); each.hasNext(); ) {
            Reading reading = each.next();
            if (!reading.used) {
                reading.reader.close();
                each.remove();
            }
            reading.used = false;
        }
    }

    public void close() {
        closed = true;
        readings.values().forEach(it -> it.reader.close());
        readings.clear();
    }
}
