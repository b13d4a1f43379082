// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import io.mortise.tests.access.Rule.Kind;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides access as users-and-rules.md and mapping.md describe it. It shares no code with the
 * broker, and unlike the broker it knows the origin of every stored message.
 */
final class ReferenceModel {
    private static final String READ = "read";
    private static final String WRITE = "write";

    private final List<Rule> rules;
    private final Topology topology;

    ReferenceModel(List<Rule> rules, Topology topology) {
        this.rules = rules;
        this.topology = topology;
    }

    /** Returns true if a rule allows the operation and no rule denies it. */
    boolean allows(User user, String operation, Kind kind, String name) {
        return !denies(user, operation, kind, name)
                && rules(user, true, operation, kind).anyMatch(it -> it.matches(user, name));
    }

    boolean denies(User user, String operation, Kind kind, String name) {
        return rules(user, false, operation, kind).anyMatch(it -> it.matches(user, name));
    }

    /** Reading one message by its address, as MQTT, NATS and the HTTP API do. */
    Verdict readAddress(User user, Message message) {
        return Verdict.of(allows(user, READ, Kind.TOPIC, message.address()))
                .and(source(user, message.address()))
                .and(copies(user, message.topic(), List.of(message)));
    }

    /** Naming a topic in a request to read, whatever messages it holds. */
    Verdict nameTopic(User user, String topic) {
        return Verdict.of(allows(user, READ, Kind.TOPIC, topic)).and(source(user, topic));
    }

    /** Reading a whole topic, as Kafka, RocketMQ and connectors do. That needs every address. */
    Verdict readTopic(User user, String topic) {
        List<Message> messages = topology.inTopic(topic);
        return messages.stream()
                .map(it -> source(user, it.address()))
                .reduce(nameTopic(user, topic), Verdict::and)
                .and(copies(user, topic, messages))
                .and(Verdict.of(!deniesPartOf(user, READ, topic)));
    }

    /** Reading the retry or dead-letter topic of a group with RocketMQ. */
    Verdict readAsGroupMember(User user, Message message) {
        String origin = Objects.requireNonNull(message.origin());
        return Verdict.of(
                !denies(user, READ, Kind.TOPIC, origin) && !deniesPartOf(user, READ, origin));
    }

    Verdict writeWithConnector(User user, String topic) {
        return write(user, topic).and(Verdict.of(!deniesPartOf(user, WRITE, topic)));
    }

    /** Writing a record with the key of an address, as Kafka and RocketMQ do. */
    Verdict writeRecord(User user, String address) {
        return write(user, Names.topic(address))
                .and(Verdict.of(!denies(user, WRITE, Kind.TOPIC, address)));
    }

    /** Writing to an address, or without a key to a topic. */
    Verdict write(User user, String address) {
        return Verdict.of(allows(user, WRITE, Kind.TOPIC, address)).and(destination(user, address));
    }

    Verdict writeExchange(User user, String exchange) {
        return Verdict.of(
                allows(user, WRITE, Kind.EXCHANGE, exchange.isEmpty() ? "amq.default" : exchange));
    }

    /** Publishing to {@code amq.topic}. */
    Verdict writeKey(User user, String address) {
        return writeExchange(user, "amq.topic").and(write(user, address));
    }

    /** A key that {@code amq.topic} routes, but that comes from CC or another exchange. */
    Verdict writeFurtherKey(User user, String address) {
        return Verdict.of(!denies(user, WRITE, Kind.TOPIC, address));
    }

    /** Receiving a message from a queue, which needs no rule that allows the message's topic. */
    Verdict consume(User user, String queue, Message message) {
        return Verdict.of(allows(user, READ, Kind.QUEUE, queue))
                .and(receive(user, message, topology.isTapped(queue, message)));
    }

    /** Receiving a message through a binding of {@code amq.topic} that the user creates. */
    Verdict subscribe(User user, String filter, Message message) {
        boolean tap = filter.startsWith("amq.");
        return receive(user, message, tap).and(tap ? tapAll(user, filter) : Verdict.ALLOW);
    }

    /** Declaring a queue that dead-letters to an address of {@code amq.topic}. */
    Verdict declareDeadLetterRoute(User user, String target) {
        boolean hasDenial =
                Stream.of(READ, WRITE).flatMap(it -> topicDenials(user, it)).findAny().isPresent();
        return writeKey(user, target)
                .and(
                        hasDenial
                                ? Verdict.allowBy(Clause.DEAD_LETTER_ROUTE_DESPITE_UNRELATED_DENIAL)
                                : Verdict.ALLOW);
    }

    private Verdict receive(User user, Message message, boolean tapped) {
        String published = Objects.requireNonNullElse(message.origin(), message.address());
        boolean denied =
                !published.startsWith("amq.")
                        && (denies(user, READ, Kind.TOPIC, published)
                                || denies(user, READ, Kind.TOPIC, Names.topic(published)));
        if (message.address().startsWith("rocketmq.")) {
            // A queue cannot find the origin of these copies, so it treats them as MQTT does.
            return copies(user, message.topic(), List.of(message));
        }
        return Verdict.of(!denied).and(tapped ? tap(user, message) : Verdict.ALLOW);
    }

    /** A tap needs the right to its queue or exchange, or to its topic. A denial of either wins. */
    private Verdict tap(User user, Message message) {
        Topology.Source source = Topology.sourceOf(message.address());
        if (denies(user, READ, source.kind(), source.name())
                || denies(user, READ, Kind.TOPIC, message.address())) {
            return Verdict.DENY;
        }
        return Verdict.of(allows(user, READ, source.kind(), source.name()))
                .or(tapByTopic(user, message.address()));
    }

    /** A wildcard in place of the queue or exchange needs the right to all of them. */
    private Verdict tapAll(User user, String filter) {
        if (!filter.matches("amq\\.(default|transient)/[+#].*")) {
            return Verdict.ALLOW;
        }
        Kind kind = filter.startsWith("amq.default") ? Kind.QUEUE : Kind.EXCHANGE;
        return Verdict.of(rules(user, false, READ, kind).findAny().isEmpty())
                .and(
                        Verdict.of(allows(user, READ, kind, "*"))
                                .or(tapByTopic(user, Names.topic(filter))));
    }

    private Verdict tapByTopic(User user, String name) {
        return Verdict.of(allows(user, READ, Kind.TOPIC, name))
                .and(copies(user, Names.topic(name), List.of()));
    }

    /** Applies the denials of the queue or exchange whose messages an internal address stores. */
    private Verdict source(User user, String address) {
        if (!address.startsWith("amq.") || isOpenedByName(user, Names.topic(address))) {
            return Verdict.ALLOW;
        }
        Topology.Source source = Topology.sourceOf(address);
        if (source.name().isEmpty()) {
            // The whole topic of all queues, or of all transient exchanges.
            return Verdict.ALLOW.requiredIf(
                    rules(user, false, READ, source.kind()).findAny().isEmpty());
        }
        return denies(user, READ, source.kind(), source.name())
                ? Verdict.denyBy(Clause.DENIED_SOURCE_READ_THROUGH_TOPIC)
                : Verdict.ALLOW;
    }

    /** Applies the denials of the queues and exchanges that a write to an address can reach. */
    private Verdict destination(User user, String address) {
        boolean denied;
        if (address.equals(Names.CATCH_ALL)) {
            denied = deniesAnyWrite(user, Kind.QUEUE) || deniesAnyWrite(user, Kind.EXCHANGE);
        } else if (address.startsWith("amq.")) {
            Topology.Source source = Topology.sourceOf(address);
            denied =
                    (source.name().isEmpty()
                                    ? deniesAnyWrite(user, source.kind())
                                    : denies(user, WRITE, source.kind(), source.name()))
                            || (source.kind() == Kind.QUEUE
                                    && denies(user, WRITE, Kind.EXCHANGE, "amq.default"));
        } else {
            denied = false;
        }
        return denied
                ? Verdict.denyBy(Clause.DENIED_DESTINATION_WRITTEN_THROUGH_TOPIC)
                : Verdict.ALLOW;
    }

    private boolean deniesAnyWrite(User user, Kind kind) {
        return rules(user, false, WRITE, kind).findAny().isPresent();
    }

    /** A rule that names an internal topic opens all its messages. */
    private boolean isOpenedByName(User user, String topic) {
        return rules(user, true, READ, Kind.TOPIC)
                .anyMatch(it -> it.namesInternalTopics() && it.matches(user, topic));
    }

    /**
     * Applies the denials of other topics to messages of an internal topic, which can be copies.
     */
    private Verdict copies(User user, String topic, List<Message> messages) {
        if (!Names.isInternal(topic) || isOpenedByName(user, topic)) {
            return Verdict.ALLOW;
        }
        List<Rule> denials =
                topicDenials(user, READ)
                        .filter(it -> !it.namesInternalTopics() || topic.startsWith("rocketmq."))
                        .toList();
        if (denials.isEmpty()) {
            return Verdict.ALLOW;
        }
        for (Message message : messages) {
            String origin = message.origin();
            if (origin != null && denies(user, READ, Kind.TOPIC, origin)) {
                return Verdict.DENY;
            }
        }
        return topology.mayHoldCopies(topic)
                ? Verdict.EITHER
                : Verdict.allowBy(Clause.TOPIC_WITHOUT_COPIES_STAYS_OPEN);
    }

    private boolean deniesPartOf(User user, String operation, String topic) {
        return topicDenials(user, operation)
                .anyMatch(it -> topic.equals(Names.CATCH_ALL) || it.reachesInto(topic));
    }

    /** Returns the denials of topics, without those of the reserved names, which store nothing. */
    private Stream<Rule> topicDenials(User user, String operation) {
        return rules(user, false, operation, Kind.TOPIC)
                .filter(it -> !it.pattern().startsWith("$"));
    }

    private Stream<Rule> rules(User user, boolean allowing, String operation, Kind kind) {
        return rules.stream()
                .filter(it -> it.allows() == allowing && it.appliesTo(user, operation, kind));
    }
}
