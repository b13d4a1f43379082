// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.host.RecentMessages.Remembered;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.mapping.EncodedOrigin;
import io.mortise.protocol.amqp.mapping.InboundMapping;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.record.Header;
import io.netty.buffer.Unpooled;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Replays the messages of an x-recent-history exchange to newly bound destinations. */
final class HistoryReplay {
    private HistoryReplay() {}

    /** Completes when the replayed messages are stored. */
    static CompletableFuture<Void> replay(Publisher publisher, VirtualHost host, Binding binding) {
        List<CompletableFuture<?>> safe = new ArrayList<>();
        for (Remembered message : host.histories().of(binding.source())) {
            var origin = new EncodedOrigin(message.exchange(), message.routingKey());
            List<Header> headers = InboundMapping.headers(origin, message.properties());
            for (String queue : queues(host, binding, message)) {
                Address address = host.addressOf(queue);
                safe.add(append(publisher, address, message, headers));
            }
        }
        return CompletableFuture.allOf(safe.toArray(CompletableFuture<?>[]::new));
    }

    private static Collection<String> queues(
            VirtualHost host, Binding binding, Remembered message) {
        return binding.toQueue()
                ? Set.of(binding.destination())
                : host.route(
                                binding.destination(),
                                message.routingKey(),
                                List.of(),
                                message.properties())
                        .queues();
    }

    private static CompletableFuture<Void> append(
            Publisher publisher, Address address, Remembered message, List<Header> headers) {
        CompletableFuture<Void> safe = new CompletableFuture<>();
        publisher.publishAuthorized(
                InboundMapping.message(address, headers, Unpooled.wrappedBuffer(message.body())),
                refusal -> {
                    if (refusal == null) {
                        safe.complete(null);
                    } else {
                        safe.completeExceptionally(refusal.asException());
                    }
                });
        return safe;
    }
}
