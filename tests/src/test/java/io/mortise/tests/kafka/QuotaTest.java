// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Quotas are so small here that a pause outlasts the test: none is waited for but a short one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("system")
class QuotaTest {
    private static final String USER = ClientQuotaEntity.USER;
    private static final String CLIENT = ClientQuotaEntity.CLIENT_ID;
    private static final String PRODUCED = "producer_byte_rate";
    private static final Map<String, Object> PRODUCE =
            Map.of(
                    "name",
                    "t",
                    "acks",
                    -1,
                    "records",
                    20_000,
                    "transactional_id",
                    Optional.empty());

    private Path data;
    private SecuredBroker broker;
    private Admin root;
    private ConfigsScript script;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        data = folder;
        script = new ConfigsScript();
        open();
        root.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
        broker.command("acl add --user * t");
        broker.user("ann");
        broker.user("bob");
    }

    private void open() throws Exception {
        broker = new SecuredBroker(data, "");
        root = broker.admin("root");
    }

    @AfterEach
    void removeQuotas() throws Exception {
        for (var entry : quotas(ClientQuotaFilter.all()).entrySet()) {
            for (String key : entry.getValue().keySet()) {
                set(entry.getKey(), key, null);
            }
        }
    }

    @AfterAll
    void stop() throws IOException {
        script.close();
        close();
    }

    private void close() {
        root.close();
        broker.close();
    }

    @Test
    void kafkaConfigsSetsQuotasThatOutliveARestart() throws Exception {
        AdminTool configs = broker.tool(script, "root");
        configs.run(
                "--alter --add-config producer_byte_rate=100,consumer_byte_rate=200 --user ann");
        configs.run(
                "--alter --add-config request_percentage=12.5 --client-defaults --user-defaults");
        configs.run("--alter --add-config consumer_byte_rate=300 --client a/b=ü");
        configs.run("--alter --delete-config consumer_byte_rate --user ann");
        assertThat(broker.audit()).contains("quota user=ann", "{'consumer_byte_rate':'removed'}");

        close();
        open();
        configs = broker.tool(script, "root");
        assertThat(configs.run("--describe --entity-type users"))
                .contains("'ann' are producer_byte_rate=100.0\n")
                .doesNotContain("request_percentage");
        assertThat(configs.run("--describe --entity-type clients"))
                .contains("'a/b=ü' are consumer_byte_rate=300.0");
        assertThat(configs.run("--describe --client-defaults --user-defaults"))
                .contains("request_percentage=12.5");
        assertThat(produce("ann", "any")).isPositive();
    }

    @Test
    void whatWouldHaveNoEffectIsRefused() throws Exception {
        ClientQuotaEntity ann = entity(USER, "ann");
        assertRefused(ann, "controller_mutation_rate", 1, "no effect");
        assertRefused(
                entity(ClientQuotaEntity.IP, "127.0.0.1"),
                "connection_creation_rate",
                1,
                "not supported");
        assertRefused(ann, PRODUCED, 0, "greater than 0");
        assertRefused(ann, PRODUCED, Double.NaN, "greater than 0");
        assertRefused(ann, PRODUCED, 1.5, "whole number");
        assertRefused(entity(USER, ""), PRODUCED, 1, "1 to 255");
        var good =
                new ClientQuotaAlteration(
                        ann, List.of(new ClientQuotaAlteration.Op(PRODUCED, 1.0)));
        root.alterClientQuotas(List.of(good), new AlterClientQuotasOptions().validateOnly(true))
                .all()
                .get();

        assertThat(quotas(ClientQuotaFilter.all())).isEmpty();
    }

    private void assertRefused(ClientQuotaEntity entity, String key, double value, String why) {
        assertThatThrownBy(() -> set(entity, key, value))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(why);
    }

    @Test
    void theMostSpecificEntityCounts() throws Exception {
        List<ClientQuotaEntity> leastSpecificFirst =
                List.of(
                        entity(CLIENT, null),
                        entity(CLIENT, "app"),
                        entity(USER, null),
                        entity(USER, null, CLIENT, null),
                        entity(USER, null, CLIENT, "app"),
                        entity(USER, "ann"),
                        entity(USER, "ann", CLIENT, null),
                        entity(USER, "ann", CLIENT, "app"));
        boolean tight = true;
        for (ClientQuotaEntity entity : leastSpecificFirst) {
            set(entity, PRODUCED, tight ? 100 : 1e9);
            assertThat(produce("ann", "app") > 0).as("throttled by %s", entity).isEqualTo(tight);
            tight = !tight;
        }

        assertThat(
                        quotas(
                                ClientQuotaFilter.contains(
                                        List.of(ClientQuotaFilterComponent.ofEntity(USER, "ann")))))
                .hasSize(3);
        assertThat(
                        quotas(
                                ClientQuotaFilter.containsOnly(
                                        List.of(ClientQuotaFilterComponent.ofEntityType(USER)))))
                .hasSize(2);
        assertThat(
                        quotas(
                                ClientQuotaFilter.contains(
                                        List.of(
                                                ClientQuotaFilterComponent.ofDefaultEntity(
                                                        CLIENT)))))
                .hasSize(3);
    }

    @Test
    void aDefaultIsSharedByOneUsersClientsAndNotByUsers() throws Exception {
        set(entity(USER, null), PRODUCED, 200.0);

        assertThat(produce("ann", "one")).isBetween(1, 101_000);
        assertThat(produce("ann", "two")).isGreaterThan(101_000);
        assertThat(produce("bob", "one")).isBetween(1, 101_000);
    }

    @Test
    void aThrottledConnectionIsMutedUntilItsQuotaGoes() throws Exception {
        set(entity(USER, "ann"), PRODUCED, 10.0);
        try (var client = connect("ann", "app")) {
            client.call(ApiKeys.PRODUCE, 12, PRODUCE);
            long end = endOffset();
            client.send(ApiKeys.PRODUCE, 12, PRODUCE);
            assertThat(produce("bob", "app")).isZero();
            assertThat(endOffset()).isEqualTo(end + 1);
            assertThat(client.hasAnswer()).isFalse();

            set(entity(USER, "ann"), PRODUCED, null);
            assertThat(client.receive(ApiKeys.PRODUCE, 12).get("throttle_time_ms")).isEqualTo(0);
            assertThat(endOffset()).isEqualTo(end + 2);
        }
    }

    @Test
    void timeOnRequestsIsBoundedAndAPauseEnds() throws Exception {
        set(entity(CLIENT, "busy"), "request_percentage", 1e-6);
        try (var client = connect("ann", "busy")) {
            // Version 0 has no field for it.
            assertThat(client.call(ApiKeys.METADATA, 0, Map.of("name", "t")).toString())
                    .contains("name=t");
            assertThat(
                            (Integer)
                                    client.call(ApiKeys.METADATA, 9, Map.of("name", "t"))
                                            .get("throttle_time_ms"))
                    .isBetween(1, 1_000);
        }
    }

    @Test
    void kafkasClientsAreToldTheirThrottleTimes() throws Exception {
        set(entity(USER, "ann"), PRODUCED, 100.0);
        set(entity(USER, "bob"), "consumer_byte_rate", 100.0);
        var producer =
                new KafkaProducer<>(
                        broker.as("ann"), new StringSerializer(), new StringSerializer());
        var consumer =
                new KafkaConsumer<>(
                        broker.as("bob"), new StringDeserializer(), new StringDeserializer());
        try {
            long offset =
                    producer.send(new ProducerRecord<>("t", "x".repeat(20_000))).get().offset();
            produce("root", "more");
            consumer.assign(List.of(new TopicPartition("t", 0)));
            consumer.seek(new TopicPartition("t", 0), offset);

            assertThat(KafkaBroker.poll(consumer, 1)).hasSize(1);
            assertThat(SecuredBroker.metric(producer.metrics(), "produce-throttle-time-max"))
                    .isPositive();
            assertThat(SecuredBroker.metric(consumer.metrics(), "fetch-throttle-time-max"))
                    .isPositive();
        } finally {
            producer.close(Duration.ZERO);
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** The throttle time of 20 kB on a new connection. */
    private int produce(String user, String clientId) throws IOException {
        try (var client = connect(user, clientId)) {
            Struct answer = client.call(ApiKeys.PRODUCE, 12, PRODUCE);
            assertThat(SchemaClient.find(answer, "error_code")).containsExactly((short) 0);
            return (Integer) answer.get("throttle_time_ms");
        }
    }

    private SchemaClient connect(String user, String clientId) throws IOException {
        return new SchemaClient(broker.port("kafka"), clientId).logIn(user);
    }

    private long endOffset() throws Exception {
        var partition = new TopicPartition("t", 0);
        return root.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private void set(ClientQuotaEntity entity, String key, @Nullable Double value)
            throws Exception {
        var change =
                new ClientQuotaAlteration(
                        entity, List.of(new ClientQuotaAlteration.Op(key, value)));
        root.alterClientQuotas(List.of(change)).all().get();
    }

    private Map<ClientQuotaEntity, Map<String, Double>> quotas(ClientQuotaFilter filter)
            throws Exception {
        return root.describeClientQuotas(filter).entities().get();
    }

    /** Types and names in turn; a null name is the default. */
    private static ClientQuotaEntity entity(@Nullable String... parts) {
        Map<String, String> names = new HashMap<>();
        for (int i = 0; i < parts.length; i += 2) {
            names.put(parts[i], parts[i + 1]);
        }
        return new ClientQuotaEntity(names);
    }
}
