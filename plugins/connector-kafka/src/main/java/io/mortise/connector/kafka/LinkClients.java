// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.record.Header;

import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The configurations of a link's Kafka clients, which all use the link's address and login. */
final class LinkClients {
    private static final String API_TIMEOUT = "default.api.timeout.ms";
    private static final int TIMEOUT_MILLIS = 20_000;

    /** High enough that only the source's own limit refuses a record. */
    private static final int MAX_REQUEST_BYTES = 64 << 20;

    private LinkClients() {}

    private static Map<String, Object> common(Settings settings) {
        Map<String, Object> config = Cluster.config(settings, KafkaSource.CONSUMER);
        config.putIfAbsent(API_TIMEOUT, TIMEOUT_MILLIS);
        return config;
    }

    /** An admin client refuses a request timeout above the timeout of the whole call. */
    static Map<String, Object> admin(Settings settings) {
        Map<String, Object> config = common(settings);
        config.put("request.timeout.ms", config.get(API_TIMEOUT));
        return config;
    }

    static Map<String, Object> consumer(Settings settings) {
        Map<String, Object> config = common(settings);
        config.putIfAbsent("max.poll.records", GatheredPolls.POLL_RECORDS);
        config.put("isolation.level", "read_committed");
        config.put("allow.auto.create.topics", false);
        config.put("enable.auto.commit", false);
        config.put("group.protocol", "classic"); // See BrokerBuiltRecords. No group is joined.
        config.put("auto.offset.reset", "none");
        return config;
    }

    static Map<String, Object> producer(Settings settings, String transactionalId) {
        Map<String, Object> config = common(settings);
        config.remove("interceptor.classes"); // They are a consumer's.
        config.put("transactional.id", transactionalId);
        config.put("max.block.ms", config.get(API_TIMEOUT));
        config.put("max.request.size", MAX_REQUEST_BYTES);
        config.put("buffer.memory", MAX_REQUEST_BYTES);
        config.put("batch.size", 64 << 10);
        config.put("compression.type", "lz4");
        return config;
    }

    /** Returns the headers of a consumed record. */
    static List<Header> headers(ConsumerRecord<?, ?> record) {
        List<Header> headers = new ArrayList<>(0);
        record.headers().forEach(it -> headers.add(NullHeaders.of(it.key(), it.value())));
        return headers;
    }
}
