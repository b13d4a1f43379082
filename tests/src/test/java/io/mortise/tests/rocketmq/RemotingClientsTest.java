// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The 4.x and 5.x remoting clients, unchanged. */
class RemotingClientsTest {
    /** Methods of {@link Applications}. */
    static final List<String> APPLICATIONS =
            List.of(
                    "sendsInEveryForm",
                    "usesBinaryHeaders",
                    "usesTls",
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

    private static @Nullable EmbeddedBroker broker;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = RocketBroker.builder(data, RocketBroker.QUICK).start();
    }

    @AfterAll
    static void stop() {
        broker.close();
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
    void works(String application, Release release) throws Throwable {
        release.run(application, RocketBroker.address(broker));
    }
}
