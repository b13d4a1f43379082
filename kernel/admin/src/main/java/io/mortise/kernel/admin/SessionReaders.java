// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.listener.Client;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.kernel.session.SubscribedTopics;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Principal;

import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The MQTT sessions that read a topic. Only connected ones are listed. */
public record SessionReaders(BrokerTopics topics, SessionRegistry sessions, Listeners listeners)
        implements TopicReaders {
    @Override
    public String noun() {
        return "session";
    }

    @Override
    public boolean preventsDeletion() {
        return true;
    }

    @Override
    public void list(AdminCall call, Topic topic, Page<Reader> page) {
        if (!call.seesClients()) {
            return;
        }
        listeners.eachClient(
                client -> {
                    Principal principal = client.principal();
                    String key = "subscriber/" + client.name() + "\1" + client.id();
                    if (principal != null
                            && principal.tenant().equals(topic.tenant())
                            && page.wants(key)
                            && page.matches(client.name())
                            && subscribes(client, topic)) {
                        page.offer(
                                key,
                                new Reader(
                                        "subscriber",
                                        client.name(),
                                        RunningProtocols.name(client.plugin()),
                                        client.id(),
                                        1,
                                        null));
                    }
                });
    }

    private boolean subscribes(Client client, Topic topic) {
        String session =
                client.control()
                        .activity()
                        .thenApply(it -> it.session())
                        .exceptionally(closedMeanwhile -> null)
                        .toCompletableFuture()
                        .join();
        return session != null
                && sessions.directory().contents(topic.tenant(), session).subscriptions().stream()
                        .anyMatch(it -> TopicReaders.matches(topics, it.filter(), topic));
    }

    @Override
    public Stream<Dependent> dependents(Topic topic, int limit) {
        return sessions.directory().waitingIn(topic, limit).stream()
                .map(clientId -> new Dependent(clientId, null));
    }

    @Override
    public boolean findDormant(Collection<Topic> candidates, BiConsumer<Topic, String> found) {
        List<Topic> subscribed = SubscribedTopics.among(candidates, sessions);
        if (subscribed == null) {
            return false;
        }
        subscribed.forEach(topic -> found.accept(topic, "an MQTT session"));
        return true;
    }
}
