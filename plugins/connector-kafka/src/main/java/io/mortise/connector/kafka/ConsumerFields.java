// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Field;

/** Reaches the private fields of Kafka's consumer for the classic group protocol. */
final class ConsumerFields {
    static final String INTERNALS = "org.apache.kafka.clients.consumer.internals.";

    private ConsumerFields() {}

    /** Returns a field of the {@code ClassicKafkaConsumer} to which a consumer delegates. */
    static Object of(KafkaConsumer<?, ?> consumer, String name) {
        Object delegate = get(field(KafkaConsumer.class.getName(), "delegate"), consumer);
        return get(field(INTERNALS + "ClassicKafkaConsumer", name), delegate);
    }

    static Object get(Field field, @Nullable Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    static void set(Field field, Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    static Field field(String owner, String name) {
        try {
            Field field = Class.forName(owner).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Kafka's client is not supported", e);
        }
    }
}
