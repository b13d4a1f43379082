// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What helm makes of the chart, and what it refuses. */
final class HelmChartTest {
    /** Every way in from outside. */
    static final String OPEN =
            """
            auth: {usersSecret: users}
            listeners:
              mqtt: {external: true, nodePort: 31883}
              mqtts: {enabled: true, tlsSecret: cert, clientCertificates: true, ingress: {host: mqtt.example}}
              mqtt-ws: {enabled: true, ingress: {host: ws.example, className: nginx}}
              kafka-external: {enabled: true, advertised: "kafka.example:9094"}
              kafka-tls: {protocol: kafka, port: 9095, tlsSecret: cert, ingress: {host: tls.example}}
              admin: {ingress: {host: console.example, tlsSecret: web}}
            config:
              topics: {defaults: {retention.ms: 2592000000}}
            """;

    @TempDir private Path directory;

    @Test
    void passesLintAndHasOurVersion() throws Exception {
        var helm = new Helm(directory);
        helm.run("", "lint", "--strict", Helm.CHART);
        helm.run(
                OPEN + "serviceMonitor: {enabled: true, secret: s}",
                "lint",
                "--strict",
                Helm.CHART);

        JsonNode chart = Helm.YAML.readTree(Path.of(Helm.CHART, "Chart.yaml").toFile());
        assertThat(chart.get("appVersion").asText())
                .isEqualTo(chart.get("version").asText())
                .isEqualTo(System.getProperty("mortise.version"));
    }

    @Test
    void eachKafkaListenerAdvertisesWhereItsClientsCome() throws Exception {
        Map<String, JsonNode> objects = new Helm(directory).render(OPEN);
        String text = objects.get("ConfigMap/shop-mortise").at("/data/mortise.yaml").asText();
        JsonNode listeners = Helm.YAML.readTree(text).get("listeners");

        assertThat(listeners.at("/kafka/advertised").asText())
                .isEqualTo("shop-mortise.iot.svc.cluster.local:9092");
        assertThat(listeners.at("/kafka-external/advertised").asText())
                .isEqualTo("kafka.example:9094");
        assertThat(listeners.at("/kafka-tls/advertised").asText()).isEqualTo("tls.example:443");
        assertThat(objects.get("Ingress/shop-mortise-kafka-tls").toString())
                .contains("ssl-passthrough");
        assertThat(objects.get("Ingress/shop-mortise-mqtt-ws").toString())
                .doesNotContain("ssl-passthrough");
        assertThat(text).as("not as a floating point number").contains("retention.ms: 2592000000");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "|{}|9874 9876",
                "|{plugins: {protocol-rocketmq: {vipChannelEnabled: false}}}|9876",
                "own: {protocol: rocketmq, port: 9874, external: true}|{}|9872 9874 9876"
            })
    void thePodAndTheServicesHaveRocketMqsVipPort(String listener, String config, String ports)
            throws Exception {
        String values =
                "listeners: {rocketmq: {enabled: true, external: true}, %s}\nconfig: %s"
                        .formatted(listener == null ? "" : listener, config);
        Map<String, JsonNode> objects = new Helm(directory).render(values);

        JsonNode pod =
                objects.get("StatefulSet/shop-mortise")
                        .at("/spec/template/spec/containers/0/ports");
        assertThat(pod.findValuesAsText("containerPort"))
                .filteredOn(it -> it.startsWith("987"))
                .containsExactlyInAnyOrder(ports.split(" "));
        for (String suffix : List.of("", "-headless", "-external")) {
            JsonNode service = objects.get("Service/shop-mortise" + suffix).at("/spec/ports");
            assertThat(service.findValuesAsText("port"))
                    .filteredOn(it -> it.startsWith("987"))
                    .containsExactlyInAnyOrder(ports.split(" "));
            assertThat(service.findValuesAsText("targetPort"))
                    .isSubsetOf(pod.findValuesAsText("name"));
        }
    }

    @Test
    void usesTheSecretsAndTheVolumeThatItIsGiven() throws Exception {
        Map<String, JsonNode> objects =
                new Helm(directory)
                        .render(
                                """
                                auth: {existingSecret: mine}
                                persistence: {existingClaim: old}
                                serviceMonitor: {enabled: true, secret: reader}
                                """);

        assertThat(objects.keySet()).noneMatch(it -> it.startsWith("Secret/"));
        JsonNode set = objects.get("StatefulSet/shop-mortise").get("spec");
        assertThat(set.findValuesAsText("secretName")).containsExactly("mine");
        assertThat(set.findValuesAsText("claimName")).containsExactly("old");
        assertThat(set.has("volumeClaimTemplates")).isFalse();
        var wanted = objects.get("ServiceMonitor/shop-mortise").at("/spec/selector/matchLabels");
        assertThat(objects.keySet())
                .as("scraped once")
                .filteredOn(
                        it ->
                                objects.get(it)
                                        .at("/metadata/labels")
                                        .properties()
                                        .containsAll(wanted.properties()))
                .containsExactly("Service/shop-mortise");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replicaCount: 2|3 or 5 for a cluster",
                "replicaCount: 3|cluster.existingSecret is missing",
                "cluster: {maintenance: true}|needs replicaCount 3 or 5",
                "replicas: 3|replicas",
                "listeners: {mqtts: {enabled: true}}|listeners.mqtts.tlsSecret is missing",
                "listeners: {kafka-external: {enabled: true}}|kafka-external.advertised is missing",
                "listeners: {mqtt: {ingress: {host: a.example}}}|For plain TCP use external",
                "listeners: {amqp: {port: 1883}}|both have the port 1883",
                "listeners: {admin: {enabled: false}}|the probes ask it",
                "config: {listeners: {}}|use listeners",
                "config: {security: {anonymous: true}}|must stay false",
                "serviceMonitor: {enabled: true}|/metrics needs a login"
            })
    void refusesWhatWouldNotWork(String values, String said) throws Exception {
        Helm.Outcome outcome = new Helm(directory).attempt(values, "template", Helm.CHART);

        assertThat(outcome.code()).isOne();
        assertThat(outcome.said()).contains(said);
    }
}
