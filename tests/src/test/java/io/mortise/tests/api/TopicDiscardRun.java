// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.Await;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * The part of {@link DiscardModelTest} in which one consumer group reads a topic, while operators
 * skip its records and delete the topic.
 */
final class TopicDiscardRun {
    /** A request, with the unread records that its user has seen. */
    private record Request(String path, String body, List<String> shown) {}

    private final LiveApi api;
    private final long seed;
    private final Random random;
    private final String name;
    private final String topic;
    private final String reset;
    private final List<Request> confirmations = new ArrayList<>();

    /** The acknowledged records that were neither consumed nor shown by a confirmed preview. */
    private final Set<String> owed = new HashSet<>();

    private int published;

    TopicDiscardRun(LiveApi api, long seed) {
        this.api = api;
        this.seed = seed;
        this.random = new Random(seed);
        this.name = "events" + seed;
        this.topic = "/topics/" + name;
        this.reset = "/groups/" + name + "/reset";
    }

    void play(int steps) {
        create("/groups/" + name + "/create");
        for (int step = 0; step < steps; step++) {
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> publish();
                case 3 -> consume();
                case 4 -> preview(topic + "/delete", "");
                case 5 -> preview(reset, "'to': 'latest', ");
                case 6 -> send(new Request(topic + "/delete", "{}", List.of()));
                default -> confirm();
            }
            assertThat(owed).as("seed %d, step %d", seed, step).isSubsetOf(new HashSet<>(unread()));
        }
    }

    private void create(String positioning) {
        api.post("/topics", "{'name': '" + name + "', 'partitions': 1}");
        api.post(positioning, "{'topic': '" + name + "', 'to': 'earliest'}");
    }

    private void publish() {
        String value = "r" + published++;
        api.post(
                "/messages",
                "{'topic': '%s', 'partition': 0, 'value': '%s'}".formatted(name, value));
        owed.add(value);
    }

    private void consume() {
        List<String> unread = unread();
        if (!unread.isEmpty()) {
            owed.remove(unread.getFirst());
            api.post(reset, "{'to': 'offset', 'offset': " + (position() + 1) + "}");
        }
    }

    private void preview(String path, String members) {
        JsonNode bounds = api.post(path, "{" + members + "'preview': true}").at("/loss/bounds");
        confirmations.add(new Request(path, "{" + members + "'bounds': " + bounds + "}", unread()));
    }

    private void confirm() {
        if (!confirmations.isEmpty()) {
            int age = random.nextInt(Math.min(confirmations.size(), 4));
            send(confirmations.get(confirmations.size() - 1 - age));
        }
    }

    private void send(Request request) {
        try {
            api.post(request.path, request.body);
        } catch (AssertionError refused) {
            assertThat(refused).as("seed %d", seed).hasMessageContaining("IN_USE");
            return;
        }
        request.shown.forEach(owed::remove);
        if (!request.path.equals(reset)) {
            recreate();
        }
    }

    /** Waits for the group to forget the deleted topic, which would remove a new position too. */
    private void recreate() {
        Await.until(
                "the group has no position",
                () -> api.get("/groups/" + name).path("positions").isEmpty());
        create(reset);
    }

    private int position() {
        return api.get("/groups/" + name).at("/positions/0/offset").asInt();
    }

    private List<String> unread() {
        JsonNode messages = api.get("/messages?limit=500&topic=" + name).path("messages");
        int position = position();
        return messages.valueStream()
                .filter(it -> it.path("offset").asInt() >= position)
                .sorted(Comparator.comparingInt(it -> it.path("offset").asInt()))
                .map(it -> it.path("value").asText())
                .toList();
    }
}
