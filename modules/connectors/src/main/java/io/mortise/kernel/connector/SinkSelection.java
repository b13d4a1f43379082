// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.RecordConversionException;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.transform.MqttFields;
import io.mortise.kernel.record.PublisherIdentity;
import io.mortise.kernel.routing.AddressBuffer;
import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.FilterText;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkConnector.RetainedClear;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides which stored records a sink receives, by their MQTT topic, retain flag and expiry, and
 * which of the broker's headers it sees. Not thread-safe.
 */
final class SinkSelection {
    private final TaskGroup group;
    private final List<String> filters;
    private final boolean describes;
    private final boolean needsPublisher;
    private final boolean needsRetainFlag;
    private final boolean needsAmqpProperties;
    private final boolean forwardsMessages;
    private final RetainedClear retainedClear;
    private final InputRequirements requirements;
    private final AddressBuffer address = new AddressBuffer();

    /** Created for the first message that clears a retained one. */
    private @Nullable Conversion conversion;

    SinkSelection(TaskGroup group) {
        this.group = group;
        this.filters = group.settings().broker().list(ConnectorSettings.TOPICS_FILTER);
        this.describes = MqttFields.isUsedBy(group.settings().broker());
        var sink = (SinkConnector) group.connector();
        this.needsPublisher = sink.needsPublisher(group.settings().connector());
        this.needsRetainFlag = sink.needsRetainFlag(group.settings().connector());
        this.needsAmqpProperties = sink.needsAmqpProperties(group.settings().connector());
        this.forwardsMessages = sink.forwardsMessages(group.settings().connector());
        this.requirements = InputRequirements.of(sink, group.settings().connector());
        this.retainedClear = sink.retainedClear(group.settings().connector());
    }

    /** Returns a fault for each filter that is malformed or cannot match the listed topics. */
    static List<SettingFault> faults(List<String> topics, Settings broker) {
        List<SettingFault> faults = new ArrayList<>();
        for (String filter : broker.list(ConnectorSettings.TOPICS_FILTER)) {
            String first = filter.split("/", -1)[0];
            String fault =
                    AddressMapping.isReserved(first)
                            ? "topics below " + first + " are not stored"
                            : AddressFilter.fault(filter);
            boolean reachable =
                    topics.isEmpty()
                            || topics.contains(first)
                            || topics.contains(TopicNames.CATCH_ALL)
                            || first.equals("+")
                            || first.equals("#");
            if (fault == null && !reachable) {
                fault =
                        "'%s' cannot match: add '%s' to topics"
                                .formatted(
                                        filter,
                                        TopicNames.legal(first) ? first : TopicNames.CATCH_ALL);
            }
            if (fault != null) {
                faults.add(new SettingFault(ConnectorSettings.TOPICS_FILTER, fault));
            }
        }
        return faults;
    }

    /**
     * Returns the record to convert for the sink, or null if the sink skips it.
     *
     * @param reserved supplies headers that include the broker's own
     */
    @Nullable SinkRecord select(SinkRecord record, Supplier<List<Header>> reserved) {
        if (!matches(record)) {
            return null;
        }
        byte[] value = record.value();
        SinkRecord selected =
                describes ? copy(record, value, described(record, reserved.get())) : record;
        if (needsPublisher) {
            selected = withReserved(selected, reserved.get(), PublisherIdentity::isHeader);
        }
        // A dead letter has kept the headers that were added when it was first selected.
        if (needsRetainFlag && !isDeadLetter(record)) {
            selected = withReserved(selected, reserved.get(), HeaderNames.RETAINED::equals);
        }
        if (needsAmqpProperties && !isDeadLetter(record)) {
            selected = withReserved(selected, reserved.get(), HeaderNames.AMQP::equals);
        }
        if (forwardsMessages) {
            long deadline = MessageDeadline.ofLifetime(reserved.get(), record.timestampMillis());
            selected = copy(selected, value, MessageDeadline.with(selected.headers(), deadline));
            if (hasExpired(selected)) {
                return null;
            }
        }
        boolean clears =
                value != null && value.length == 0 && has(reserved.get(), HeaderNames.RETAINED);
        return clears ? selectClear(selected) : selected;
    }

    /** Returns true if the sink skips a record because its deadline has passed. */
    boolean hasExpired(SinkRecord record) {
        return forwardsMessages
                && MessageDeadline.of(record.headers()) <= group.plugin().clock().wallMillis();
    }

    private static boolean isDeadLetter(SinkRecord record) {
        return !record.origin().equals(record.topic());
    }

    /** Returns a warning if the sink needs publishers that a topic does not store. Thread-safe. */
    String publisherWarning(Topic topic) {
        return !needsPublisher || PublisherIdentity.isStoredBy(topic)
                ? ""
                : InputRequirements.withoutPublisher(topic);
    }

    /** Returns a refusal if a processor would get wrong results from a topic, otherwise null. */
    @Nullable RefusedException unsuitability(Topic topic) {
        String fault = requirements.fault(topic);
        return fault == null ? null : new RefusedException(Reason.INVALID_CONFIG, fault);
    }

    /** Returns true if a record passes {@code topics.filter}. */
    boolean matches(SinkRecord record) {
        if (filters.isEmpty()) {
            return true;
        }
        String topic = mqttTopic(record);
        return filters.stream().anyMatch(filter -> FilterText.matches(filter, topic));
    }

    /** Returns the topic under which MQTT subscribers receive a record. */
    String mqttTopic(SinkRecord record) {
        byte[] key = record.key();
        if (key == null) {
            return record.origin();
        }
        address.set(
                record.origin().getBytes(UTF_8),
                TopicNames.keyIsAddress(record.origin()),
                (target, index) -> System.arraycopy(key, 0, target, index, key.length),
                key.length);
        if (address.isClientEvents() && record.origin().equals(TopicNames.CATCH_ALL)) {
            return record.origin(); // A producer that chooses its key must not imitate an event.
        }
        return new String(address.bytes(), 0, address.length(), UTF_8);
    }

    /** Replaces a client's own headers with some reserved names by those that the broker stored. */
    private static SinkRecord withReserved(
            SinkRecord record, List<Header> reserved, Predicate<String> names) {
        List<Header> headers = new ArrayList<>(record.headers());
        headers.removeIf(header -> names.test(header.name()));
        for (Header header : reserved) {
            if (names.test(header.name())) {
                headers.add(header);
            }
        }
        return copy(record, record.value(), headers);
    }

    private List<Header> described(SinkRecord record, List<Header> reserved) {
        boolean deadLetter = isDeadLetter(record);
        if (deadLetter && has(record.headers(), MqttFields.HEADER)) {
            return record.headers();
        }
        List<Header> headers = new ArrayList<>(record.headers());
        headers.removeIf(header -> header.name().equals(MqttFields.HEADER));
        headers.add(MqttFields.describe(mqttTopic(record), deadLetter ? null : reserved));
        return headers;
    }

    private @Nullable SinkRecord selectClear(SinkRecord record) {
        SinkRecord selected =
                switch (retainedClear) {
                    case DELIVER -> record;
                    case TOMBSTONE ->
                            record.key() == null ? null : copy(record, null, record.headers());
                    case SKIP -> null;
                };
        if (selected == null) {
            return null;
        }
        if (conversion == null) {
            conversion = group.conversion();
        }
        try {
            return conversion.toSink(selected) == null ? null : selected;
        } catch (RecordConversionException needsValue) {
            return null;
        }
    }

    private static boolean has(List<Header> headers, String name) {
        return headers.stream().anyMatch(header -> header.name().equals(name));
    }

    private static SinkRecord copy(
            SinkRecord record, byte @Nullable [] value, List<Header> headers) {
        return new SinkRecord(
                record.origin(),
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestampMillis(),
                record.key(),
                value,
                headers);
    }
}
