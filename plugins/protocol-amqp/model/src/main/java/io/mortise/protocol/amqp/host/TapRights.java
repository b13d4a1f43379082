// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.Addresses.Origin;
import io.mortise.protocol.amqp.mapping.DeadLetter;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides what one user may read through a {@linkplain Binding#isTap tap}, such as the key {@code
 * amq%2Edefault.orders}. The user needs the right to read the tapped queue or exchange, or the
 * topic that stores its messages. A denial of either wins.
 *
 * <p>A binding does not record its author, and may be older than the rules or than this check. So
 * the right is required both to create a tap and to receive its messages.
 *
 * <p>Not thread-safe. Without present or former taps and denied queues, testing a message that is
 * no dead letter only reads counters and looks for one header.
 */
public final class TapRights {
    private final Security security;
    private final VirtualHost virtualHost;
    private final Principal user;
    private final String host;
    private final Map<ResourceType, Optional<Predicate<String>>> denials =
            new EnumMap<>(ResourceType.class);
    private long denialsVersion = -1;
    private @Nullable OutboundMapping mapping;

    TapRights(Security security, VirtualHost virtualHost, Principal user, String host) {
        this.security = security;
        this.virtualHost = virtualHost;
        this.user = user;
        this.host = host;
    }

    /** Returns true if a binding is no tap, or if the user may read everything that it selects. */
    public boolean allow(Binding binding) {
        if (!binding.isTap()) {
            return true;
        }
        DeclaredQueue queue = virtualHost.queue(binding.destination());
        if (queue != null && queue.isStream()) {
            return true; // A stream has no filters, and gets only what amq.topic routes to it.
        }
        List<String> words = Words.of(binding.routingKey());
        String topic = topicOf(binding);
        if (words.size() > 1 && isWildcard(words.get(1))) {
            if (topic.equals(Addresses.DEFAULT_TOPIC)) {
                return mayReadAll(ResourceType.QUEUE, topic);
            } else if (topic.equals(Addresses.TRANSIENT_TOPIC)) {
                return mayReadAll(ResourceType.EXCHANGE, topic);
            }
        }
        String address = Addresses.shared(words);
        Origin owner = ownerOf(virtualHost, address);
        boolean wildcards = words.stream().anyMatch(TapRights::isWildcard);
        return owner == null
                || mayRead(owner, wildcards ? topic : address)
                || (wildcards
                        && topic.equals(Addresses.TRANSIENT_TOPIC)
                        && mayReadTransientExchange(owner, Addresses.shared(words.subList(0, 2))));
    }

    /** Returns a test for the borrowed messages of a queue that the user may receive. */
    Predicate<StoredMessage> readableIn(String queue) {
        return new TapFilter(virtualHost, queue, this::mayRead, this::allow)
                .and(message -> !isParkedFromDeniedQueue(message, queue));
    }

    /**
     * Returns true if a denied queue has moved a message to its own dead letter queue. That route
     * has no author whose rights could be checked.
     */
    private boolean isParkedFromDeniedQueue(StoredMessage message, String queue) {
        if (denied(ResourceType.QUEUE).isEmpty()) {
            return false;
        }
        if (mapping == null) {
            mapping = new OutboundMapping();
        }
        List<String> formerQueues = DeadLetter.formerQueues(mapping, message);
        for (String former : formerQueues) {
            DeclaredQueue source = virtualHost.queue(former);
            String parking = ArtemisQueues.deadLetterQueue(former);
            if ((source == null || source.isArtemis())
                    && (parking.equals(queue) || formerQueues.contains(parking))
                    && isDenied(ResourceType.QUEUE, former)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayReadAll(ResourceType type, String topic) {
        // The topic's name stands for any name. It also fails a rule that leaves out "amq.".
        return denied(type).isEmpty()
                && (allowed(ResourceType.TOPIC, topic)
                        || security.granted(
                                user,
                                host,
                                Operation.READ,
                                type,
                                topic,
                                TopicDenials::coversAllTopics));
    }

    /**
     * Returns true if the right to the topic of all transient exchanges covers one of them. The
     * denial of any exchange closes that topic as a whole, but not the addresses of the others.
     *
     * @param address the address below which the exchange's messages are stored
     */
    private boolean mayReadTransientExchange(Origin owner, String address) {
        String topic = Addresses.TRANSIENT_TOPIC;
        return !isDenied(ResourceType.EXCHANGE, owner.exchange())
                && !isDenied(ResourceType.TOPIC, topic)
                && allowed(ResourceType.TOPIC, address)
                && security.granted(
                        user, host, Operation.READ, ResourceType.TOPIC, topic, _ -> true);
    }

    /** Returns true if the user may read the owner's messages, which are stored at the address. */
    private boolean mayRead(Origin owner, String address) {
        boolean isQueue = owner.exchange().equals(Exchange.DEFAULT);
        ResourceType type = isQueue ? ResourceType.QUEUE : ResourceType.EXCHANGE;
        String name = isQueue ? owner.routingKey() : owner.exchange();
        if (isDenied(type, name) || isDenied(ResourceType.TOPIC, address)) {
            return false;
        }
        return allowed(ResourceType.TOPIC, address)
                || (allowed(type, name) && (isQueue || hasTopicPermission(owner)));
    }

    private boolean hasTopicPermission(Origin owner) {
        return virtualHost
                .topicPermissions()
                .allow(user.name(), owner.exchange(), Operation.READ, owner.routingKey());
    }

    private boolean allowed(ResourceType type, String name) {
        return security.allowed(user, host, Operation.READ, type, name);
    }

    private boolean isDenied(ResourceType type, String name) {
        return denied(type).filter(test -> test.test(name)).isPresent();
    }

    private Optional<Predicate<String>> denied(ResourceType type) {
        long version = security.version();
        if (version != denialsVersion) {
            denialsVersion = version;
            denials.clear();
        }
        return denials.computeIfAbsent(
                type,
                _ ->
                        Optional.ofNullable(
                                security.denials(user, host, Operation.READ, type, _ -> true)));
    }

    static @Nullable Origin ownerOf(VirtualHost virtualHost, String address) {
        return Addresses.owner(address, name -> virtualHost.table().exchange(name) != null);
    }

    static String topicOf(Binding tap) {
        return Addresses.shared(Words.of(tap.routingKey()).subList(0, 1));
    }

    private static boolean isWildcard(String word) {
        return word.equals("*") || word.equals("#");
    }
}
