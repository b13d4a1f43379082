// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.cluster.PassiveEntry;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** The 4.x and 5.x remoting clients, unchanged. */
class RemotingClientsTest {
    /** Methods of {@link Applications}. */
    static final List<String> APPLICATIONS =
            List.of(
                    "sendsInEveryForm",
                    "usesBinaryHeaders",
                    "usesTls",
                    "usesTheVipPort",
                    "keepsSimilarNamesApart",
                    "filters",
                    "pullsAndWaits",
                    "pullsLitely",
                    "rebalances",
                    "broadcasts",
                    "retriesThenGivesUp",
                    "consumesInOrder",
                    "delays",
                    "transacts",
                    "requestsAndReplies",
                    "queries",
                    "keepsNamespacesApart",
                    "traces");

    private static final Map<String, Future<?>> RUNS = new HashMap<>();
    private static @Nullable EmbeddedBroker broker;
    private static @Nullable ExecutorService threads;

    /** The applications run side by side: most of their time they wait for the clients' timers. */
    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker =
                PassiveEntry.start(
                        RocketBroker.builder(data, RocketBroker.QUICK)
                                .port("rocketmq", RealRocketMq.freePort()));
        String address = RocketBroker.address(broker);
        threads = Executors.newFixedThreadPool(6);
        for (String name : APPLICATIONS) {
            for (Release release : Release.values()) {
                RUNS.put(name + release, threads.submit(() -> run(release, name, address)));
            }
        }
    }

    private static void run(Release release, String application, String address) {
        try {
            release.run(application, address);
        } catch (Throwable failure) {
            throw new AssertionError(failure);
        }
    }

    @AfterAll
    static void stop() {
        threads.shutdownNow();
        threads.close();
        broker.close();
        RUNS.clear();
        threads = null;
        broker = null;
    }

    static Stream<Arguments> applications() {
        return APPLICATIONS.stream()
                .flatMap(
                        name ->
                                Stream.of(Release.values())
                                        .map(release -> Arguments.of(name, release)));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void works(String application, Release release) throws Exception {
        RUNS.get(application + release).get();
    }
}
