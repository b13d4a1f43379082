// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One stored instance of a marked message. Its copies and dead letters have the same mark.
 *
 * @param mark the payload, which is unique in the broker
 * @param origin for a copy or a dead letter, the address at which it was published; otherwise null
 */
record Message(String mark, String address, @Nullable String origin, Publisher publisher) {
    private static final Pattern MARK = Pattern.compile("mark-\\d+-\\d+-end");

    /** The protocol by which a message was published. Messages of the HTTP API are retained. */
    enum Publisher {
        AMQP,
        HTTP,
        ROCKETMQ
    }

    static String mark(long seed, int number) {
        return "mark-%d-%d-end".formatted(seed, number);
    }

    /** Returns the marks that occur anywhere in a response. */
    static Set<String> marksIn(String text) {
        return MARK.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    static Set<String> marksIn(byte @Nullable [] bytes) {
        return bytes == null ? Set.of() : marksIn(new String(bytes, UTF_8));
    }

    String topic() {
        return Names.topic(address);
    }

    Message copyAt(String target) {
        return new Message(mark, target, address, publisher);
    }
}
