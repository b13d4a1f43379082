// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * SCRAM keys, Kafka quotas, and the audit events of their creation. {@link KeptRocketMq} covers
 * signing secrets. Since 0.4.0.
 */
final class KeptSecurity implements KeptFeature {
    private static final String PASSWORD = "scram1word";
    private static final Map<ClientQuotaEntity, Map<String, Double>> QUOTAS =
            Map.of(
                    new ClientQuotaEntity(Map.of("user", "bob")),
                    Map.of("producer_byte_rate", 1_048_576.0),
                    new ClientQuotaEntity(Map.of("user", "bob", "client-id", "night shift/1")),
                    Map.of("consumer_byte_rate", 2_097_152.0, "request_percentage", 50.5));

    private final AdminClient http;
    private final KafkaClients kafka;

    KeptSecurity(BrokerProcess broker) {
        this.http = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
    }

    /**
     * Must precede the other features: {@link KeptData} has added the first rules, so anonymous
     * clients need the rules that are added here.
     */
    @Override
    public void fillMore() throws Exception {
        http.call(
                "POST",
                "/rules",
                Map.of("principal", "User:*", "resource", "transaction", "pattern", "*"));
        http.call(
                "POST",
                "/rules",
                Map.of("principal", "User:*", "resource", "cluster", "pattern", "kafka-cluster"));
        try (Admin admin = kafka.admin()) {
            var mechanism = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion("bob", mechanism, PASSWORD)))
                    .all()
                    .get();
            admin.alterClientQuotas(QUOTAS.keySet().stream().map(KeptSecurity::alteration).toList())
                    .all()
                    .get();
        }
    }

    private static ClientQuotaAlteration alteration(ClientQuotaEntity entity) {
        return new ClientQuotaAlteration(
                entity,
                QUOTAS.get(entity).entrySet().stream()
                        .map(
                                quota ->
                                        new ClientQuotaAlteration.Op(
                                                quota.getKey(), quota.getValue()))
                        .toList());
    }

    @Override
    public void check() throws Exception {
        assertThat(auditEvents())
                .anySatisfy(
                        event -> {
                            assertThat(event.path("method").asText()).isEqualTo("POST");
                            assertThat(event.path("path").asText()).endsWith("/rules");
                            assertThat(event.at("/details/pattern").asText())
                                    .isEqualTo("kafka-cluster");
                            assertThat(event.path("status").asInt()).isEqualTo(200);
                        })
                .anySatisfy(
                        event -> {
                            assertThat(event.path("protocol").asText()).isEqualTo("kafka");
                            assertThat(event.toString()).contains("producer_byte_rate");
                        });
        logIn("SCRAM-SHA-256", "bob", PASSWORD);
        logIn("SCRAM-SHA-512", "ann", "pass1word"); // KeptData set it with the command line.
        assertThatThrownBy(() -> logIn("SCRAM-SHA-256", "bob", "wrong"))
                .isInstanceOf(SaslAuthenticationException.class);
        try (Admin admin = kafka.admin()) {
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
                    .isEqualTo(QUOTAS);
        }
        http.createTopic("audited");
    }

    /** The later build must have continued the audit log after the events of the fixture. */
    @Override
    public void checkAgain() throws Exception {
        logIn("SCRAM-SHA-256", "bob", PASSWORD);
        List<JsonNode> events = auditEvents().reversed();
        assertThat(events.stream().map(event -> event.path("id").asLong()).toList())
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(events)
                .map(event -> event.at("/details/name").asText())
                .containsSubsequence("orders", "audited");
    }

    /** Returns all audit events, the newest first. */
    private List<JsonNode> auditEvents() {
        JsonNode page = http.call("GET", "/audit");
        List<JsonNode> events = new ArrayList<>();
        page.path("events").forEach(events::add);
        while (page.hasNonNull("older")) {
            page = http.call("GET", "/audit?before=" + page.path("older").asText());
            page.path("events").forEach(events::add);
        }
        return events;
    }

    private void logIn(String mechanism, String user, String password) throws Exception {
        String jaas =
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password);
        Map<String, String> settings =
                Map.of(
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        mechanism,
                        "sasl.jaas.config",
                        jaas,
                        "socket.connection.setup.timeout.ms",
                        "30000",
                        "enable.idempotence",
                        "false");
        // A login takes this JVM seconds with the fixture's iterations, so use one connection.
        try (var producer = kafka.producer(settings)) {
            assertThat(producer.partitionsFor("orders")).isNotEmpty();
        }
    }
}
