// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.SharedAddresses;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.spi.broker.StoredMessage;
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
    private final Principal user;
    private final String host;
    private long version = -1;
    private @Nullable Predicate<String> denied;
    private @Nullable SharedAddresses addresses;

    public TopicDenials(Security security, Principal user, String host) {
        this.security = security;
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
        for (String address : addresses.of(message)) {
            if (current.test(address)
                    || (mayDenyWholeKey(security, user, host, address)
                            && !SharedAddresses.isWhole(address, message))) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if an address may be {@linkplain TruncatedKey truncated} from a denied one. */
    static boolean mayDenyWholeKey(Security security, Principal user, String host, String address) {
        TruncatedKey key = TruncatedKey.of(address);
        return key != null
                && compile(
                                security,
                                user,
                                host,
                                Operation.READ,
                                rule -> key.mayContinueInto(rule, user.name()))
                        != null;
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
        Predicate<String> test = compile(security, user, host, Operation.WRITE, _ -> true);
        return test != null && test.test(address);
    }

    /** Compiles the counted denials of a user, or returns null if it has none. */
    static @Nullable Predicate<String> compile(
            Security security,
            Principal user,
            String host,
            Operation operation,
            Predicate<AccessRule> counted) {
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
            denied = compile(security, user, host, Operation.READ, _ -> true);
        }
        return denied;
    }
}
