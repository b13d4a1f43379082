// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A record that a user supplies for a trial run.
 *
 * @param topic a topic or a whole MQTT topic; null for the sink's first topic
 * @param value null for a tombstone
 */
public record SampleRecord(
        @Nullable String topic,
        @Nullable String key,
        @Nullable String value,
        List<Header> headers,
        boolean retain) {

    /** Returns the record as it would be stored at offset 0 of partition 0. */
    SinkRecord stored(SinkTopics topics, long nowMillis) {
        String address =
                topic != null
                        ? topic
                        : topics.names().stream()
                                .findFirst()
                                .orElseThrow(() -> invalid("the sample needs a topic"));
        String[] parts = address.split("/", 2);
        String name = parts[0];
        String storedKey = parts.length > 1 ? parts[1] : key;
        if (parts.length > 1 && key != null) {
            throw invalid(
                    "the levels of an MQTT topic are the key, so the sample cannot have another");
        }
        if (key == null && AddressMapping.kind(name) == AddressMapping.Kind.CATCH_ALL) {
            name = TopicNames.CATCH_ALL;
            storedKey = address;
        }
        if (!topics.selects(name)) {
            throw invalid("the connector does not read the sample's topic '" + name + "'");
        }
        return new SinkRecord(
                name,
                name,
                0,
                0,
                nowMillis,
                storedKey == null ? null : storedKey.getBytes(UTF_8),
                value == null ? null : value.getBytes(UTF_8),
                headers);
    }

    /** Returns the headers that the broker would add. */
    List<Header> reserved() {
        return retain ? List.of(new Header(HeaderNames.RETAINED, new byte[0])) : List.of();
    }

    private static RefusedException invalid(String message) {
        return new RefusedException(Reason.INVALID_REQUEST, message);
    }
}
