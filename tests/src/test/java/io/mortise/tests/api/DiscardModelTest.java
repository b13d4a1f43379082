// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.testing.Seeds;
import io.mortise.tests.cluster.ClusterProcesses;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Interleaves a publisher, a consumer and operators by a seed. Any earlier preview may be confirmed
 * at any time and repeatedly, as after a lost answer. Afterwards each acknowledged message must be
 * consumed, still there, or have been shown by a confirmed preview, and none may exist twice.
 */
@Tag("no-rerun")
final class DiscardModelTest {
    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 200 : 2;
    private static final int STEPS = 260;
    private static final int SMALL_LIMIT = 4;
    private static final int FAILOVERS = 4;

    @Test
    @Timeout(1_800)
    void nothingIsLostThatNoConfirmedPreviewShowed(@TempDir Path data) throws Exception {
        long first = Seeds.choose(DiscardModelTest.class, 1);
        try (var api = new LiveApi(data);
                Connection connection = api.amqp("model")) {
            for (long seed = first; seed < first + SEEDS; seed++) {
                try (Channel channel = connection.createChannel()) {
                    new Run(api, channel, seed).play();
                }
                new TopicDiscardRun(api, seed).play(STEPS / 2);
            }
        }
    }

    @Test
    @Tag("deep")
    @Timeout(1_800)
    void killsAndFailoversLoseNothingThatNoConfirmedPreviewShowed(@TempDir Path folder)
            throws Exception {
        long seed = Seeds.choose(DiscardModelTest.class, 1);
        // The model expects no election other than those that it causes.
        String timeout = "electionTimeoutMillis: 5000";
        try (var cluster = new ClusterProcesses(folder, 3, "", timeout).start()) {
            new FailoverDiscardRun(cluster, seed).play(FAILOVERS, STEPS / 4);
        }
    }

    /** A preview, with the messages that it would discard. */
    private record Preview(String path, String confirmation, List<String> shown) {}

    private static final class Run {
        private final LiveApi api;
        private final Channel channel;
        private final long seed;
        private final Random random;
        private final String work;
        private final String letters;
        private final String small;
        private final List<Preview> previews = new ArrayList<>();
        private final List<GetResponse> held = new ArrayList<>();
        private final Set<String> published = new HashSet<>();
        private final Set<String> givenUp = new HashSet<>();
        private final List<String> consumed = new ArrayList<>();

        Run(LiveApi api, Channel channel, long seed) {
            this.api = api;
            this.channel = channel;
            this.seed = seed;
            this.random = new Random(seed);
            this.work = "work" + seed;
            this.letters = "letters" + seed;
            this.small = "small" + seed;
        }

        void play() throws Exception {
            channel.confirmSelect();
            declare();
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(13)) {
                    case 0, 1, 2 -> publish();
                    case 3, 4 -> receive();
                    case 5 -> settle();
                    case 6, 7 -> preview();
                    case 8, 9 -> rejectFromSmall();
                    case 10 -> moveTwiceAtOnce();
                    default -> confirm();
                }
            }
            List<String> found = new ArrayList<>(consumed);
            held.forEach(it -> found.add(new String(it.getBody(), UTF_8)));
            List.of(work, letters, small).forEach(it -> found.addAll(ready(it)));
            published.removeAll(givenUp);
            assertThat(found).as("seed %d", seed).doesNotHaveDuplicates().containsAll(published);
        }

        private void declare() throws Exception {
            channel.queueDeclare(letters, true, false, false, Map.of());
            Map<String, Object> arguments =
                    new HashMap<>(
                            Map.of(
                                    "x-dead-letter-exchange",
                                    "",
                                    "x-dead-letter-routing-key",
                                    letters));
            channel.queueDeclare(work, true, false, false, arguments);
            arguments.put("x-max-length", SMALL_LIMIT);
            channel.queueDeclare(small, true, false, false, arguments);
        }

        /** Makes a dead letter whose replay needs room in the bounded queue. */
        private void rejectFromSmall() throws Exception {
            GetResponse message = channel.basicGet(small, false);
            if (message != null) {
                channel.basicReject(message.getEnvelope().getDeliveryTag(), false);
                awaitIn(letters, new String(message.getBody(), UTF_8));
            }
        }

        private void awaitIn(String queue, String value) throws InterruptedException {
            api.await(messages(queue), it -> column(it.path("messages"), "value").contains(value));
        }

        /** Two operators fill the bounded queue, which must not push out any message. */
        private void moveTwiceAtOnce() {
            int room = SMALL_LIMIT - ready(small).size();
            CompletableFuture<Integer> other =
                    CompletableFuture.supplyAsync(
                            () -> moveToSmall(letters), Thread::startVirtualThread);
            assertThat(moveToSmall(work) + other.join())
                    .as("seed %d: moved", seed)
                    .isLessThanOrEqualTo(room);
        }

        private int moveToSmall(String queue) {
            return api.post("/queues/" + queue + "/move", "{'to': '" + small + "'}")
                    .path("moved")
                    .asInt();
        }

        private void publish() throws Exception {
            for (int i = random.nextInt(3); i >= 0; i--) {
                String value = "m" + published.size();
                channel.basicPublish("", work, null, value.getBytes(UTF_8));
                published.add(value);
            }
            channel.waitForConfirmsOrDie();
        }

        private void receive() throws Exception {
            GetResponse message = channel.basicGet(work, false);
            if (message != null) {
                held.add(message);
            }
        }

        private void settle() throws Exception {
            if (held.isEmpty()) {
                return;
            }
            GetResponse message = held.remove(random.nextInt(held.size()));
            long tag = message.getEnvelope().getDeliveryTag();
            String value = new String(message.getBody(), UTF_8);
            int outcome = random.nextInt(3);
            if (outcome == 0) {
                channel.basicAck(tag, false);
                consumed.add(value);
            } else {
                channel.basicReject(tag, outcome == 1);
                awaitIn(outcome == 1 ? work : letters, value);
            }
        }

        private void preview() {
            String queue = List.of(work, letters, small).get(random.nextInt(3));
            String limit = "'limit': " + (1 + random.nextInt(5)) + ", ";
            switch (random.nextInt(5)) {
                case 0 -> preview(queue, "/queues/" + queue + "/discard", limit);
                case 1 -> preview(queue, "/queues/" + queue + "/purge", "");
                case 2 ->
                        preview(
                                work,
                                "/queues/" + work + "/move",
                                limit + "'to': '" + small + "', ");
                case 3 -> preview(letters, "/queues/" + letters + "/replay", limit);
                default -> preview(small, "/topology/queues/delete", "'name': '" + small + "', ");
            }
        }

        private void preview(String queue, String path, String members) {
            JsonNode loss = api.post(path, "{" + members + "'preview': true}").path("loss");
            previews.add(
                    new Preview(
                            path,
                            "{" + members + "'bounds': " + loss.path("bounds") + "}",
                            ready(queue).subList(0, loss.path("count").asInt())));
        }

        private void confirm() throws Exception {
            if (previews.isEmpty()) {
                return;
            }
            int age = random.nextInt(Math.min(previews.size(), 6));
            Preview preview = previews.get(previews.size() - 1 - age);
            List<String> before = allReady();
            Set<String> staying = new HashSet<>(ready(small));
            preview.shown.forEach(staying::remove);
            try {
                JsonNode answer = api.post(preview.path, preview.confirmation);
                declare();
                assertThat(answer.at("/loss/count").asInt())
                        .as("seed %d: the count of %s", seed, preview)
                        .isEqualTo(before.size() - allReady().size());
                assertThat(staying)
                        .as("seed %d: after %s", seed, preview)
                        .isSubsetOf(new HashSet<>(ready(small)));
                givenUp.addAll(preview.shown);
            } catch (AssertionError failed) {
                assertThat(failed).as("seed %d", seed).hasMessageContaining("IN_USE");
                assertThat(allReady()).as("seed %d: after a refusal", seed).isEqualTo(before);
            }
        }

        private List<String> allReady() {
            return Stream.of(work, letters, small).flatMap(it -> ready(it).stream()).toList();
        }

        private List<String> ready(String queue) {
            return column(api.get(messages(queue)).path("messages"), "value");
        }

        private static String messages(String queue) {
            return "/queues/" + queue + "/messages?limit=500";
        }
    }
}
