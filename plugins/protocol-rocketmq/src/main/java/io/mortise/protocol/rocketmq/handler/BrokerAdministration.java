// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.codec.Frames;
import io.mortise.protocol.rocketmq.codec.Json;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.security.Operation;

import java.util.Map;
import java.util.TreeMap;

/** mqadmin's requests about the broker itself. */
final class BrokerAdministration {
    private final Services services;
    private final long bootMillis;

    // Of the last ten seconds; written by the one task that calls sample.
    private volatile double putRate;
    private volatile double getRate;
    private volatile Sample last;

    private record Sample(long nanos, long publishes, long deliveries) {}

    BrokerAdministration(Services services) {
        this.services = services;
        this.bootMillis = services.clock().wallMillis();
        this.last = now();
    }

    private Sample now() {
        return new Sample(
                services.clock().nanoTime(),
                services.traffic().publishes().value(),
                services.traffic().deliveries().value());
    }

    void sample() {
        Sample now = now();
        double seconds = (now.nanos() - last.nanos()) / 1e9;
        putRate = (now.publishes() - last.publishes()) / seconds;
        getRate = (now.deliveries() - last.deliveries()) / seconds;
        last = now;
    }

    void runtime(Request request) {
        request.caller().requireOnCluster(Operation.DESCRIBE);
        Sample now = now();
        Map<String, Object> table =
                Json.object(
                        "brokerActive",
                        true,
                        "brokerVersion",
                        Frames.VERSION,
                        "brokerVersionDesc",
                        "V5_5_0",
                        "bootTimestamp",
                        bootMillis,
                        "putTps",
                        putRate,
                        "getTransferredTps",
                        getRate,
                        "getTransferedTps",
                        getRate,
                        "msgPutTotalTodayNow",
                        now.publishes(),
                        "msgGetTotalTodayNow",
                        now.deliveries());
        table.replaceAll((_, value) -> value.toString());
        request.replyJson(Map.of("table", table));
    }

    void config(Request request) {
        request.caller().requireOnCluster(Operation.DESCRIBE_CONFIGS);
        var text = new StringBuilder();
        new TreeMap<>(services.context().config().values())
                .forEach((name, value) -> text.append(name).append('=').append(value).append('\n'));
        request.replyBytes(text.toString().getBytes(UTF_8));
    }
}
