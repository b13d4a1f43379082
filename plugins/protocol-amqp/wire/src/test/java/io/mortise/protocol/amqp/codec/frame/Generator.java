// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.method.Method;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Makes methods and properties from a seed. */
public final class Generator {
    private final Random random;

    public Generator(long seed) {
        random = new Random(seed);
    }

    /** A method of any type. */
    public Method method() {
        Class<?>[] types = Method.class.getPermittedSubclasses();
        return method(types[random.nextInt(types.length)]);
    }

    /** A method of that type, whose fields have values of their whole range. */
    public Method method(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] parameters =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = value(components[i]);
        }
        try {
            return (Method) type.getConstructor(parameters).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type.toString(), e);
        }
    }

    public BasicProperties properties() {
        BasicProperties.Builder builder = BasicProperties.NONE.change();
        for (Property property : Property.values()) {
            if (random.nextBoolean()) {
                switch (property) {
                    case DELIVERY_MODE, PRIORITY -> builder.number(property, random.nextInt(256));
                    // What a date of the other side can hold.
                    case TIMESTAMP -> builder.number(property, random.nextInt(Integer.MAX_VALUE));
                    case HEADERS -> builder.headers(one(value(0)));
                    default -> builder.text(property, text());
                }
            }
        }
        return builder.build();
    }

    /** A table with a value of each type that Java has a word for. */
    FieldTable table() {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            values.put(text() + i, value(0));
        }
        return FieldTable.of(values);
    }

    private static FieldTable one(@Nullable Object value) {
        return FieldTable.of(Collections.singletonMap("header", value));
    }

    private @Nullable Object value(int depth) {
        return switch (random.nextInt(depth > 2 ? 8 : 10)) {
            case 0 -> random.nextBoolean();
            case 1 -> random.nextInt();
            case 2 -> random.nextLong();
            case 3 -> random.nextDouble();
            case 4 -> Instant.ofEpochSecond(random.nextInt(Integer.MAX_VALUE));
            case 5 -> null;
            case 6 -> text().getBytes(StandardCharsets.UTF_8);
            case 7 -> text();
            case 8 -> Arrays.asList(value(depth + 1), value(depth + 1));
            default -> {
                Map<String, @Nullable Object> nested = new LinkedHashMap<>();
                nested.put(text(), value(depth + 1));
                yield nested;
            }
        };
    }

    private Object value(RecordComponent component) {
        Class<?> type = component.getType();
        if (type == boolean.class) {
            return random.nextBoolean();
        } else if (type == int.class) {
            return random.nextInt(component.getName().startsWith("version") ? 256 : 65_536);
        } else if (type == long.class) {
            boolean tag = component.getName().equals("deliveryTag");
            return tag ? random.nextLong() : random.nextInt() & 0xFFFFFFFFL;
        } else if (type == String.class) {
            return text();
        } else if (type == LongString.class) {
            return LongString.of(text());
        }
        return table();
    }

    private String text() {
        List<String> alphabet = List.of("a", "Z", "7", ".", "-", " ", "ä", "漢", "🐇");
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(12); i > 0; i--) {
            text.append(alphabet.get(random.nextInt(alphabet.size())));
        }
        return text.toString();
    }
}
