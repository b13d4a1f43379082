// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Field;

/** Accesses private fields of Debezium's objects, where Debezium has no extension point. */
public final class Fields {
    private Fields() {}

    /** Follows a path of field names, and returns null if a value on the way is null. */
    public static @Nullable Object read(@Nullable Object owner, String... path) {
        Object value = owner;
        for (String name : path) {
            if (value == null) {
                return null;
            }
            try {
                value = find(value.getClass(), name).get(value);
            } catch (ReflectiveOperationException failure) {
                throw new IllegalStateException("cannot read Debezium's field " + name, failure);
            }
        }
        return value;
    }

    /** Sets a field of an object, even if it is final. */
    public static void write(Object owner, String name, Object value) {
        try {
            find(owner.getClass(), name).set(owner, value);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot write Debezium's field " + name, failure);
        }
    }

    private static Field find(Class<?> owner, String name) throws NoSuchFieldException {
        for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return field;
                }
            }
        }
        throw new NoSuchFieldException(name);
    }
}
