// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.SharedAddresses;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The topics behind {@code amq.topic} that one user is denied to read. Reading a queue needs no
 * rule that allows a topic, but a rule that denies one wins. The rules that stand for a topic
 * permission do not count, because in RabbitMQ such a permission restricts only bindings.
 *
 * <p>Not thread-safe. For a user without such a denial, a test only compares a version.
 */
public final class TopicDenials {
    /** Matches every topic except those that store the messages of other exchanges. */
    public static final String SHARED_TOPICS = "^(?!amq\\.)";

    private static final Set<String> ALL_TOPICS = Set.of(SHARED_TOPICS, ".*", "^.*", "^.*$", ".+");

    private final Security security;
    private final Topics topics;
    private final Principal user;
    private final String host;
    private long version = -1;
    private @Nullable Predicate<String> denied;
    private @Nullable SharedAddresses addresses;

    public TopicDenials(Security security, Topics topics, Principal user, String host) {
        this.security = security;
        this.topics = topics;
        this.user = user;
        this.host = host;
    }

    /** Returns true if no rule denies the user the borrowed message. */
    public boolean allow(StoredMessage message) {
        Predicate<String> current = denied();
        if (current == null) {
            return true;
        }
        if (addresses == null) {
            addresses = new SharedAddresses();
        }
        return addresses.of(message).stream().noneMatch(current);
    }

    /**
     * Returns true if a binding key selects only denied messages. A wider key is accepted, and its
     * messages are tested one by one.
     */
    public boolean cover(String bindingKey) {
        Predicate<String> current = denied();
        if (current == null) {
            return false;
        }
        List<String> words = Words.of(bindingKey);
        List<String> fixed =
                words.stream().takeWhile(it -> !it.equals("*") && !it.equals("#")).toList();
        String address = Addresses.shared(fixed);
        return !fixed.isEmpty()
                && current.test(address)
                && (fixed.size() == words.size() || current.test(address + "/+/#"));
    }

    /**
     * Returns why the user must not send a queue's dead letters to an exchange, or null if it may.
     * In {@code amq.topic}, a dead letter can have the address of another topic. Clients of other
     * protocols are checked only against that address.
     *
     * @param exchange the value of the argument or policy key, or null if it is not set
     */
    public @Nullable String refusalOfDeadLetters(@Nullable Object exchange) {
        String refusal = refusalOfReading(exchange);
        if (refusal != null
                || !Exchange.AMQ_TOPIC.equals(exchange)
                || denials(Operation.WRITE, TopicDenials::mayReachAQueue) == null) {
            return refusal;
        }
        return "user '%s' is denied to write a topic, which dead letters to exchange '%s' could reach"
                .formatted(user.name(), exchange);
    }

    /**
     * Returns which right the user lacks to send dead letters to an exchange, or null if it lacks
     * none. The broker publishes dead letters in its own name, so the rights to write and to create
     * their topic are checked when the queue or policy is created.
     *
     * @param exchange the dead letter exchange, or null if it is not set
     * @param routingKey the dead letter routing key. If it is null, each message keeps its key,
     *     which can name any topic
     */
    public @Nullable String missingDeadLetterRight(
            @Nullable Object exchange, @Nullable Object routingKey) {
        if (!Exchange.AMQ_TOPIC.equals(exchange)) {
            return null;
        }
        return routingKey instanceof String key
                ? missingRightTo(Addresses.shared(Words.of(key)))
                : missingRightToAllTopics();
    }

    private @Nullable String missingRightTo(String address) {
        if (!granted(Operation.WRITE, address, _ -> true)) {
            return "user '%s' may not write to %s, the topic of the dead letters"
                    .formatted(user.name(), address);
        }
        String topic = Addresses.topicOfShared(address);
        return topics.find(user.tenant(), topic) != null
                        || security.allowed(user, host, Operation.CREATE, ResourceType.TOPIC, topic)
                ? null
                : "user '%s' may not create topic '%s' for the dead letters"
                        .formatted(user.name(), topic);
    }

    private @Nullable String missingRightToAllTopics() {
        boolean writes = granted(Operation.WRITE, "#", TopicDenials::coversAllTopics);
        boolean creates =
                granted(Operation.CREATE, "#", TopicDenials::coversAllTopics)
                        && denials(Operation.CREATE, TopicDenials::mayReachAQueue) == null;
        return writes && creates
                ? null
                : "user '%s' may not %s all topics, so dead letters to exchange '%s' need a dead letter routing key"
                        .formatted(user.name(), writes ? "create" : "write to", Exchange.AMQ_TOPIC);
    }

    private boolean granted(Operation operation, String address, Predicate<AccessRule> counted) {
        return security.granted(user, host, operation, ResourceType.TOPIC, address, counted);
    }

    /**
     * Returns true for a key of {@code amq.topic} outside {@link #SHARED_TOPICS}. The creator of a
     * queue without a dead letter routing key needs no right to such a topic.
     */
    public static boolean namesTopicOfExchange(String key) {
        return Addresses.shared(Words.of(key)).startsWith("amq.");
    }

    static boolean coversAllTopics(AccessRule rule) {
        String pattern = rule.pattern();
        return switch (rule.patternType()) {
            case LITERAL -> pattern.equals("*");
            case PREFIX -> pattern.isEmpty();
            case FILTER -> pattern.equals("#") || pattern.equals("+/#");
            case REGEX -> ALL_TOPICS.contains(pattern);
        };
    }

    /** Returns true if a rule denies the user to write an address. This compiles the rules. */
    public boolean denyWriting(String address) {
        Predicate<String> test = denials(Operation.WRITE, _ -> true);
        return test != null && test.test(address);
    }

    private @Nullable String refusalOfReading(@Nullable Object exchange) {
        if (!Exchange.AMQ_TOPIC.equals(exchange)
                || denials(Operation.READ, TopicDenials::mayReachAQueue) == null) {
            return null;
        }
        return "user '%s' is denied to read a topic, whose messages could be dead-lettered to exchange '%s' under another key"
                .formatted(user.name(), exchange);
    }

    /**
     * Like {@link #refusalOfDeadLetters}, for a new binding of a queue. A key without wildcards
     * selects one address, which {@link #cover} tests.
     */
    public @Nullable String refusalOfBinding(Binding binding, DeclaredQueue queue) {
        DeadLetterTarget deadLetters = queue.settings().deadLetters();
        List<String> words = Words.of(binding.routingKey());
        boolean wildcards = words.contains("*") || words.contains("#");
        return deadLetters != null && binding.source().equals(Exchange.AMQ_TOPIC) && wildcards
                ? refusalOfReading(deadLetters.exchange())
                : null;
    }

    /** Returns false for a denial of addresses with a {@code $}, which no binding key selects. */
    private static boolean mayReachAQueue(AccessRule rule) {
        String pattern = rule.pattern();
        return rule.patternType() == AccessRule.PatternType.REGEX
                ? !pattern.isEmpty() && (!pattern.startsWith("^\\$") || pattern.contains("|"))
                : !pattern.startsWith("$");
    }

    private @Nullable Predicate<String> denials(
            Operation operation, Predicate<AccessRule> counted) {
        return security.denials(
                user,
                host,
                operation,
                ResourceType.TOPIC,
                rule -> !SharedTopicRules.isTranslated(rule) && counted.test(rule));
    }

    private @Nullable Predicate<String> denied() {
        long now = security.version();
        if (now != version) {
            version = now;
            denied = denials(Operation.READ, _ -> true);
        }
        return denied;
    }
}
