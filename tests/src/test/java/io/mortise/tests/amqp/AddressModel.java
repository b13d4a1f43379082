// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.amqp;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Generates and matches addresses and filters as lists of levels. It shares no code with the
 * broker: the spelling of each level is taken from docs/mapping.md.
 */
final class AddressModel {
    /** One level in MQTT, Kafka and RocketMQ, in AMQP, and in NATS. */
    record Level(String stored, String word, String token) {
        Level(String stored, String dotted) {
            this(stored, dotted, dotted);
        }
    }

    /** The wildcard for exactly one level. */
    static final Level ONE = new Level("+", "*");

    /** The wildcard for any number of levels. */
    static final Level ANY = new Level("#", "#");

    /** NATS's wildcard for at least one level. */
    static final Level REST = new Level("+/#", "*.#", ">");

    /** The address that ends a round. */
    static final List<Level> END = List.of(new Level("end", "end"));

    /** The topics of all addresses. */
    static final List<String> TOPICS = List.of("dev", "temp", "a.b", "end", "mqtt");

    /** The two levels of a pair differ only in their escapes, or are both plain. */
    private static final List<List<Level>> PAIRS =
            List.of(
                    List.of(new Level("dev", "dev"), new Level("temp", "temp")),
                    List.of(new Level("a.b", "a%2Eb"), new Level("a%2Eb", "a%252Eb")),
                    List.of(new Level("%2B49", "+49"), new Level("%252B49", "%2B49")),
                    List.of(new Level("a%2Fb", "a/b"), new Level("a%252Fb", "a%2Fb")),
                    List.of(new Level("x%23", "x#"), new Level("x%2523", "x%23")),
                    List.of(new Level("50%", "50%"), new Level("50%25", "50%25")));

    private static final Level EMPTY = new Level("", "", "%00");

    private final Random random;
    private final List<Level> levels = new ArrayList<>(PAIRS.getFirst());

    /** Uses few levels in a round, so that many filters match. Five rounds cover all levels. */
    AddressModel(Random random, int round) {
        this.random = random;
        levels.addAll(PAIRS.get(1 + round % (PAIRS.size() - 1)));
    }

    List<Level> address() {
        List<Level> address = new ArrayList<>();
        for (int length = 1 + random.nextInt(3); address.size() < length; ) {
            boolean empty = !address.isEmpty() && random.nextInt(12) == 0;
            address.add(empty ? EMPTY : levels.get(random.nextInt(levels.size())));
        }
        return address;
    }

    /** Returns a filter that may end with a wildcard for several levels. */
    List<Level> filter(Level last) {
        List<Level> filter = address();
        filter.replaceAll(it -> random.nextInt(3) == 0 ? ONE : it);
        if (random.nextInt(3) == 0) {
            filter.set(filter.size() - 1, last);
        }
        return filter;
    }

    /** Returns a filter that may have {@link #ANY} in every position. */
    List<Level> bindingKey() {
        List<Level> filter = filter(ANY);
        filter.replaceAll(it -> random.nextInt(6) == 0 ? ANY : it);
        return filter;
    }

    static boolean matches(List<Level> filter, List<Level> address) {
        if (filter.isEmpty()) {
            return address.isEmpty();
        }
        Level first = filter.getFirst();
        if (first.equals(ANY)) {
            return matches(tail(filter), address)
                    || (!address.isEmpty() && matches(filter, tail(address)));
        }
        return !address.isEmpty()
                && (first.equals(REST)
                        || ((first.equals(ONE) || first.equals(address.getFirst()))
                                && matches(tail(filter), tail(address))));
    }

    private static List<Level> tail(List<Level> levels) {
        return levels.subList(1, levels.size());
    }

    static String mqtt(List<Level> levels) {
        return join(levels, Level::stored, "/");
    }

    static String amqp(List<Level> levels) {
        return join(levels, Level::word, ".");
    }

    static String nats(List<Level> levels) {
        return join(levels, Level::token, ".");
    }

    /** Returns the topic, and the record's key after a slash unless it is null. */
    static String kafka(List<Level> address) {
        return (TOPICS.contains(address.getFirst().stored()) ? "" : "mqtt/") + mqtt(address);
    }

    /** Returns the topic, a slash, and the keys that RocketMQ's consumers see. */
    static String rocketMq(List<Level> address) {
        return kafka(address).split("/", 2)[0].replace('.', '%') + "/" + mqtt(tail(address));
    }

    private static String join(
            List<Level> levels, Function<Level, String> spelling, String separator) {
        return levels.stream().map(spelling).collect(Collectors.joining(separator));
    }
}
