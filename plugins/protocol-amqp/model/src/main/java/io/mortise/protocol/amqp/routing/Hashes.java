// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.routing.PickingBindings.Choice;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Strategies that select one binding by hash or at random. */
final class Hashes {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private Hashes() {}

    /**
     * Returns a rendezvous hashing strategy: the destination with the highest weighted score for
     * the message wins. Adding a destination moves messages only to it, and removing one moves only
     * its own messages.
     */
    static Choice consistent(FieldTable arguments) {
        String header = ExchangeArguments.text(arguments, ExchangeArguments.HASH_HEADER);
        Property property = ExchangeArguments.hashProperty(arguments);
        return (all, routingKey, properties) -> {
            String text = hashed(header, property, routingKey, properties);
            return heaviest(all, text == null ? 0 : hash(text));
        };
    }

    /**
     * Returns the value to hash, or null if it is absent. As in RabbitMQ, all absent values hash
     * alike.
     */
    private static @Nullable String hashed(
            @Nullable String header,
            @Nullable Property property,
            String routingKey,
            BasicProperties properties) {
        if (header != null) {
            FieldValue value = properties.headers().get(header);
            if (value != null && value.value() instanceof LongString binary) {
                return new String(binary.bytes(), ISO_8859_1);
            }
            return value == null ? null : String.valueOf(value.value());
        } else if (property == null) {
            return routingKey;
        } else if (!properties.has(property)) {
            return null;
        }
        return property == Property.TIMESTAMP
                ? Long.toString(properties.number(property, 0))
                : properties.text(property);
    }

    private static Binding heaviest(List<Binding> all, long hash) {
        Binding heaviest = all.get(0);
        double most = -1;
        for (Binding binding : all) {
            long mixed = mix(hash ^ hash(binding.destination()));
            double draw = ((mixed >>> 11) + 0.5) * 0x1p-53; // above 0, below 1
            double score = -weight(binding.routingKey()) / Math.log(draw);
            if (score > most) {
                most = score;
                heaviest = binding;
            }
        }
        return heaviest;
    }

    static int weight(String bindingKey) {
        return Integer.parseInt(bindingKey);
    }

    /** Returns RabbitMQ's error text if the binding key is not a valid weight, or null. */
    static @Nullable String weightFault(String bindingKey) {
        try {
            return weight(bindingKey) < 1 ? "The binding key must be greater than 0" : null;
        } catch (NumberFormatException e) {
            return "The binding key must be an integer: " + bindingKey;
        }
    }

    static Choice modulus() {
        return (all, routingKey, _) -> at(all, mix(hash(routingKey)));
    }

    static Choice random() {
        AtomicLong state = new AtomicLong(); // SplitMix64 state, shared by all callers
        return (all, _, _) -> at(all, mix(state.addAndGet(GOLDEN)));
    }

    private static Binding at(List<Binding> all, long hash) {
        return all.get((int) Long.remainderUnsigned(hash, all.size()));
    }

    /** FNV-1a. */
    private static long hash(String text) {
        long hash = 0xCBF29CE484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001B3L;
        }
        return hash;
    }

    /** The SplitMix64 finalizer, in which every output bit depends on all input bits. */
    private static long mix(long bits) {
        long mixed = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }
}
