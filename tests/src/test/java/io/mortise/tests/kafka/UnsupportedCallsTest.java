// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Calls of Kafka's administration client that are not served: each says so at once, instead of
 * trying until it times out. docs/conformance/kafka.md lists their APIs.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnsupportedCallsTest {

    private KafkaBroker broker;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data);
        admin = broker.admin();
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    @TestFactory
    Stream<DynamicTest> eachSaysSo() {
        Map<String, Function<Admin, KafkaFuture<?>>> calls = new TreeMap<>();
        calls.putAll(security());
        calls.putAll(cluster());
        return calls.entrySet().stream()
                .map(it -> DynamicTest.dynamicTest(it.getKey(), () -> refused(it.getValue())));
    }

    private void refused(Function<Admin, KafkaFuture<?>> call) {
        assertThatThrownBy(() -> call.apply(admin).get(10, TimeUnit.SECONDS))
                .hasCauseInstanceOf(UnsupportedVersionException.class);
    }

    private static Map<String, Function<Admin, KafkaFuture<?>>> security() {
        byte[] token = {1};
        return Map.of(
                "createDelegationToken", it -> it.createDelegationToken().delegationToken(),
                "describeDelegationToken", it -> it.describeDelegationToken().delegationTokens(),
                "expireDelegationToken", it -> it.expireDelegationToken(token).expiryTimestamp(),
                "renewDelegationToken", it -> it.renewDelegationToken(token).expiryTimestamp());
    }

    private static Map<String, Function<Admin, KafkaFuture<?>>> cluster() {
        var voter = Set.of(new RaftVoterEndpoint("CONTROLLER", "localhost", 1));
        Map<String, Function<Admin, KafkaFuture<?>>> calls = new TreeMap<>();
        calls.put("addRaftVoter", it -> it.addRaftVoter(1, Uuid.ONE_UUID, voter).all());
        calls.put("removeRaftVoter", it -> it.removeRaftVoter(1, Uuid.ONE_UUID).all());
        calls.put("unregisterBroker", it -> it.unregisterBroker(9).all());
        return calls;
    }
}
