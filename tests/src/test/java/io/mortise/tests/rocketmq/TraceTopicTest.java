// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

/** The Go client sends traces only if the trace topic has a route of its own. */
class TraceTopicTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hasARouteIfTheFirstSendCreatesIt(boolean autoCreate, @TempDir Path data) throws Exception {
        int expected = autoCreate ? ResponseCode.SUCCESS : ResponseCode.TOPIC_NOT_EXIST;
        try (var broker =
                        RocketBroker.builder(data, "autoCreateTopicEnable: " + autoCreate).start();
                var wire = new WireClient(broker.port("rocketmq"))) {
            var route =
                    wire.call(RequestCode.GET_ROUTEINFO_BY_TOPIC, "topic=RMQ_SYS_TRACE_TOPIC", "");
            assertThat(route.getCode()).isEqualTo(expected);
            var sent =
                    wire.call(
                            RequestCode.SEND_MESSAGE,
                            "producerGroup=_INNER_TRACE_PRODUCER topic=RMQ_SYS_TRACE_TOPIC"
                                    + " queueId=0",
                            "trace");
            assertThat(sent.getCode()).isEqualTo(expected);
        }
    }
}
