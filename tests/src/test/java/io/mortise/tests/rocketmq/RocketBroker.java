// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Brokers that speak RocketMQ, and their administration. */
final class RocketBroker {
    /** Delays and checks that a test can wait for. Retries wait for the third level and on. */
    static final String QUICK =
            "messageDelayLevel: '1s 2s 50ms', transactionTimeOut: 300, transactionCheckInterval:"
                    + " 300";

    private RocketBroker() {}

    /**
     * @param settings of the plugin, as the members of a YAML map in one line
     */
    static EmbeddedBroker.Builder builder(Path data, String settings, String... morePlugins) {
        return EmbeddedBroker.builder(data)
                .config("plugins: {protocol-rocketmq: {" + settings + "}}")
                .plugins(
                        Stream.concat(
                                        Stream.of("protocol-rocketmq", "storage-segment"),
                                        Stream.of(morePlugins))
                                .toArray(String[]::new));
    }

    /** What clients are given as the name server. */
    static String address(EmbeddedBroker broker) {
        return "127.0.0.1:" + broker.port("rocketmq");
    }

    /** The body of the answer, which must be a success. */
    static String administer(EmbeddedBroker broker, String method, String path, String json) {
        Administration.Response response =
                broker.administration()
                        .handle(
                                new Administration.Request(
                                        method,
                                        path,
                                        Map.of(),
                                        "application/json",
                                        json.getBytes(UTF_8)))
                        .toCompletableFuture()
                        .join();
        String body = new String(response.body(), UTF_8);
        assertThat(response.status()).as(body).isBetween(200, 299);
        return body;
    }
}
