// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import io.mortise.kernel.routing.LaterTopicChanges;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topics.TopicListener;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Notifies topic listeners in order. One lock guards both the notifications and a new listener's
 * initial topics, so that a listener neither misses a topic nor sees its creation twice.
 */
final class TopicListeners {
    private static final Logger LOG = LoggerFactory.getLogger(TopicListeners.class);

    private record Registered(Executor executor, TopicListener listener) {}

    private final List<Registered> registered = new ArrayList<>();

    synchronized Registration add(
            Executor executor, TopicListener listener, Collection<BrokerTopic> present) {
        Registered added = new Registered(executor, listener);
        if (!(listener instanceof LaterTopicChanges)) {
            present.forEach(topic -> notifyListener(added, it -> it.changed(topic)));
        }
        registered.add(added);
        return () -> remove(added);
    }

    private synchronized void remove(Registered removed) {
        registered.remove(removed);
    }

    synchronized void add(BrokerTopic topic, Runnable publish) {
        publish.run();
        changed(topic);
    }

    synchronized void remove(BrokerTopic topic, Runnable withdraw) {
        withdraw.run();
        registered.forEach(one -> notifyListener(one, it -> it.deleted(topic)));
    }

    synchronized void changed(BrokerTopic topic, BooleanSupplier stillThere) {
        if (stillThere.getAsBoolean()) {
            changed(topic);
        }
    }

    synchronized void changed(BrokerTopic topic) {
        registered.forEach(one -> notifyListener(one, it -> it.changed(topic)));
    }

    private static void notifyListener(Registered one, Consumer<TopicListener> event) {
        try {
            one.executor.execute(() -> event.accept(one.listener));
        } catch (RejectedExecutionException e) {
            LOG.debug("A topic listener was not notified because its executor has shut down.", e);
        }
    }
}
