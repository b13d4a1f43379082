// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.DeadLetter;
import io.mortise.protocol.amqp.mapping.Deaths;
import io.mortise.protocol.amqp.mapping.InboundMapping;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.mapping.ReplayedLetter;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.record.Header;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Exposes the queues of all virtual hosts to the broker's administration API. Thread-safe. */
public final class AdministeredQueues implements ProtocolQueues {
    private final VirtualHosts hosts;

    public AdministeredQueues(VirtualHosts hosts) {
        this.hosts = hosts;
    }

    @Override
    public @Nullable Description describeQueue(TenantId tenant, String name) {
        DeclaredQueue queue = hosts.of(tenant).queue(DeclaredQueue.clientsName(name));
        if (queue == null) {
            return null;
        }
        Map<String, String> details = new LinkedHashMap<>();
        details.put("type", queue.flowType().name().toLowerCase(Locale.ROOT));
        if (queue.isStream()) {
            details.put("topic", Addresses.topicOfStream(queue.name()));
        }
        details.put("exclusive", queue.owner() == null ? "no" : "yes");
        details.put("auto-delete", queue.autoDelete() ? "yes" : "no");
        if (queue.isArtemis()) {
            details.put("defaults", "Artemis");
        }
        addLimits(details, hosts.of(tenant).policies().ofQueue(queue), queue.settings());
        DeadLetterTarget target = queue.settings().deadLetters();
        if (target != null) {
            details.put(
                    "dead letter exchange",
                    target.exchange().isEmpty() ? "(default)" : target.exchange());
            if (target.routingKey() != null) {
                details.put("dead letter routing key", target.routingKey());
            }
        }
        queue.arguments()
                .values()
                .forEach(
                        (argument, value) ->
                                details.put("argument " + argument, String.valueOf(value.value())));
        return new Description(queue.name(), details);
    }

    /** Adds the policies that apply, and the limits that result from them and the arguments. */
    private static void addLimits(
            Map<String, String> details, Policies.Effective policies, QueueSettings settings) {
        if (policies.policy() != null) {
            details.put("policy", policies.policy().name());
        }
        if (policies.operatorPolicy() != null) {
            details.put("operator policy", policies.operatorPolicy().name());
        }
        QueueOptions options = settings.options();
        addLimit(details, "length limit", options.maxMessages(), " messages");
        addLimit(details, "size limit", options.maxBytes(), " bytes");
        if (options.maxMessages() >= 0 || options.maxBytes() >= 0) {
            boolean drops = options.overflow() == QueueOptions.Overflow.DROP_HEAD;
            details.put("when full", drops ? "drops the oldest messages" : "refuses publishers");
        }
        addLimit(details, "messages expire after", options.messageTtlMillis(), " ms");
        addLimit(details, "delivery limit", options.deliveryLimit(), "");
        addLimit(details, "deleted if unused for", settings.expiresMillis(), " ms");
    }

    private static void addLimit(
            Map<String, String> details, String name, long limit, String unit) {
        if (limit >= 0) {
            details.put(name, limit + unit);
        }
    }

    @Override
    public @Nullable String topicOfQueue(TenantId tenant, String name) {
        DeclaredQueue queue = hosts.of(tenant).queue(DeclaredQueue.clientsName(name));
        return queue != null && queue.isStream() ? Addresses.topicOfStream(queue.name()) : null;
    }

    @Override
    public Predicate<StoredMessage> readableBy(Principal user, String host, String queue) {
        return hosts.readable(user, host, DeclaredQueue.clientsName(queue));
    }

    @Override
    public @Nullable Death deathOf(StoredMessage message) {
        ReplayedLetter letter = ReplayedLetter.of(message);
        return letter == null ? null : letter.death();
    }

    @Override
    public CompletionStage<Void> replay(TenantId tenant, StoredMessage message) {
        ReplayedLetter letter = ReplayedLetter.of(message);
        if (letter == null) {
            return refused(Reason.INVALID_REQUEST, "the message is not a dead letter");
        }
        return publish(tenant, letter.death().queue(), letter.headers(), message);
    }

    @Override
    public CompletionStage<Void> copy(TenantId tenant, StoredMessage message, String queue) {
        return publish(tenant, queue, ReplayedLetter.unchangedHeaders(message), message);
    }

    @Override
    public long idleExpiryMillis(TenantId tenant, String name) {
        DeclaredQueue queue = hosts.of(tenant).queue(DeclaredQueue.clientsName(name));
        return queue == null ? -1 : queue.settings().expiresMillis();
    }

    @Override
    public List<String> queuesAfterExpiry(TenantId tenant, String name, StoredMessage message) {
        VirtualHost host = hosts.of(tenant);
        DeclaredQueue queue = host.queue(DeclaredQueue.clientsName(name));
        DeadLetterTarget target = queue == null ? null : queue.settings().deadLetters();
        if (queue == null || target == null) {
            return List.of();
        } else if (!target.exchange().equals(Exchange.DEFAULT)
                && host.table().exchange(target.exchange()) == null) {
            return List.of();
        }
        var mapping = new OutboundMapping();
        mapping.load(message);
        DeadLetter letter =
                DeadLetter.of(
                        mapping,
                        message,
                        queue.name(),
                        DeathReason.EXPIRED,
                        target.routingKey(),
                        0);
        RoutingKeys keys = letter.keys();
        return host
                .route(target.exchange(), keys.all().getFirst(), keys.more(), letter.properties())
                .queues()
                .stream()
                .filter(it -> !Deaths.isCycle(letter.properties().headers(), it))
                .map(DeclaredQueue::brokersName)
                .toList();
    }

    private CompletionStage<Void> publish(
            TenantId tenant, String name, List<Header> headers, StoredMessage message) {
        VirtualHost host = hosts.of(tenant);
        DeclaredQueue queue = host.queue(name);
        if (queue == null) {
            return refused(Reason.UNKNOWN_RESOURCE, "queue '" + name + "' does not exist any more");
        }
        if (!queue.queue().accepts()) {
            return refused(Reason.QUOTA_EXCEEDED, "queue '" + name + "' is full");
        }
        // Use the address that only this queue reads. The exchange would route to every bound queue
        // again.
        Address address = host.addressOf(name);
        if (!queue.isStream()) {
            return host.keeper()
                    .publish(
                            InboundMapping.message(
                                    address, headers, Unpooled.copiedBuffer(message.payload())));
        }
        byte[] payload = ByteBufUtil.getBytes(message.payload());
        return host.admitCopies(queue)
                .thenCompose(
                        _ ->
                                host.keeper()
                                        .publish(
                                                InboundMapping.message(
                                                        address,
                                                        headers,
                                                        Unpooled.wrappedBuffer(payload))));
    }

    private static CompletionStage<Void> refused(Reason reason, String message) {
        return CompletableFuture.failedFuture(new RefusedException(reason, message));
    }
}
