// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.loop;

import io.mortise.kernel.delivery.lookup.OffsetOrderReader;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.MessageReader;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.security.Principal;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Creates publishers and readers that share feeds and batches with the sessions on the same event
 * loop.
 */
public final class BrokerMessages implements Messages {
    private final LoopContexts contexts;
    private final Topics topics;
    private final BooleanSupplier open;

    /**
     * Creates the service.
     *
     * @param open returns true while publishers may be created
     */
    public BrokerMessages(LoopContexts contexts, Topics topics, BooleanSupplier open) {
        this.contexts = contexts;
        this.topics = topics;
        this.open = open;
    }

    @Override
    public io.mortise.spi.broker.Publisher publisher(
            Principal principal, String host, Executor loop, Runnable publishable) {
        if (!open.getAsBoolean()) {
            throw new RefusedException(
                    Reason.NOT_READY, "cannot publish while the broker is starting or stopping");
        }
        return new PlainPublisher(contexts, principal, host, loop, publishable);
    }

    @Override
    public Records records() {
        return contexts.records();
    }

    @Override
    public MessageReader read(Partition partition, long offset, Executor loop, Listener listener) {
        Topic topic = topics.find(PartitionKey.of(partition).topic());
        TenantId tenant = topic == null ? TenantId.DEFAULT : topic.tenant();
        LoopContext context = contexts.acquire(tenant, loop);
        return new OffsetOrderReader(
                context.delivery,
                partition,
                offset,
                listener,
                () -> contexts.release(tenant, context));
    }
}
