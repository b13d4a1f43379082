// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.queue.Selector;
import io.mortise.spi.queue.TopicQueues;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** An in-memory registry of the {@link MemoryQueue}s of a single node. */
public final class MemoryQueues implements Queues {
    private final Map<Key, MemoryQueue> all = new LinkedHashMap<>();

    private record Key(TenantId tenant, String name) {}

    @Override
    public synchronized CompletionStage<Declared> declare(
            QueueSpec spec, Collection<AddressFilter> filters, Executor executor) {
        Key key = new Key(spec.tenant(), spec.name());
        Queue there = all.get(key);
        if (there != null) {
            return CompletableFuture.completedFuture(new Declared(there, false));
        }
        MemoryQueue queue = new MemoryQueue(spec);
        filters.forEach(it -> queue.addFilter(it, executor));
        queue.onDelete(() -> forget(key));
        all.put(key, queue);
        return CompletableFuture.completedFuture(new Declared(queue, true));
    }

    /** Adds a message to every queue of the tenant that has a matching filter. */
    synchronized void publish(TenantId tenant, Message message) {
        List<String> address = List.of(message.address().toString().split("/", -1));
        all.forEach(
                (key, queue) -> {
                    if (key.tenant().equals(tenant)
                            && queue.filters().stream()
                                    .anyMatch(it -> matches(it.addresses().segments(), address))) {
                        queue.add(message);
                    }
                });
    }

    private static boolean matches(List<String> filter, List<String> address) {
        for (int i = 0; i < filter.size(); i++) {
            String segment = filter.get(i);
            if (segment.equals("#")) {
                return true;
            } else if (i >= address.size()
                    || !segment.equals("+") && !segment.equals(address.get(i))) {
                return false;
            }
        }
        return filter.size() == address.size();
    }

    private synchronized void forget(Key key) {
        all.remove(key);
    }

    @Override
    public synchronized @Nullable Queue find(TenantId tenant, String name) {
        return all.get(new Key(tenant, name));
    }

    @Override
    public synchronized Collection<Queue> all(TenantId tenant) {
        List<Queue> found = new ArrayList<>();
        all.forEach(
                (key, queue) -> {
                    if (key.tenant().equals(tenant)) {
                        found.add(queue);
                    }
                });
        return found;
    }

    @Override
    public CompletionStage<Declared> declareSelecting(
            QueueSpec spec, Collection<QueueFilter> filters, Executor executor) {
        return CompletableFuture.failedStage(
                new RefusedException(
                        Reason.UNSUPPORTED,
                        "this broker does not support selectors in declarations"));
    }

    @Override
    public void validate(Selector selector) {
        throw new RefusedException(Reason.UNSUPPORTED, "this broker cannot validate selectors");
    }

    @Override
    public boolean ledHere(TenantId tenant, String name) {
        return true;
    }

    @Override
    public @Nullable TopicQueues topicQueues() {
        return null;
    }
}
