// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.mortise.operator.status.InvalidField;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

final class SpecChecksTest {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final Names NAMES = new Names("iot", "shop");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
replicaCount: 1                                                      | replicaCount
replicaCount: 4                                                      | replicaCount
tolerations: [{tolerationSeconds: soon}]                             | tolerations[0].tolerationSeconds
cluster: {ofALaterRelease: true}                                     | cluster.ofALaterRelease
extraEnv: [{name: MORTISE_JAVA_OPTS}]                                | extraEnv
config: {listeners: {}}                                              | config.listeners
config: {security: open}                                             | config.security
config: {security: {anonymous: true}}                                | config.security.anonymous
config: {nodeId: 0}                                                  | config.nodeId
config: {cluster: {peers: []}}                                       | config.cluster.peers
listeners: {mqtt: {port: 1}}                                         | listeners.admin
listeners: {admin: {port: 1, protocol: mqtt}}                        | listeners.admin
listeners: {admin: {port: 1, settings: {proxyProtocol: true}}}       | listeners.admin.settings
listeners: {admin: {port: 1, clientCertificates: true}}              | listeners.admin.tlsSecret
listeners: {admin: {port: 1, nodePort: 30001}}                       | listeners.admin.nodePort
listeners: {admin: {port: 1}, Mqtt: {port: 2}}                       | listeners.Mqtt
listeners: {admin: {port: 1}, cluster-raft: {port: 2}}               | listeners.cluster-raft
listeners: {admin: {port: 1}, mqtt: {port: 1}}                       | listeners.mqtt.port
listeners: {admin: {port: 1}, kafka: {port: 2, external: true}}      | listeners.kafka.advertised
listeners: {admin: {port: 9101}}                                     | cluster.port
{brokers: {replicaCount: 59}, connectors: {replicaCount: 2}}         | connectors.replicaCount
{connectors: {existingSecret: s}, config: {connectors: {secretDirectories: [/run]}}} | config.connectors.secretDirectories
journal: {groups: [1]}                                               | journal.groups
cluster: {standbyOf: ['0@a:1']}                                      | cluster.standbyOf
{replicaCount: 1, cluster: {standbyOf: ['0@a:1']}}                   | cluster.existingSecret
{replicaCount: 1, cluster: {standbyOf: ['0@a:1'], existingSecret: k}} | auth.existingSecret
cluster: {site: 1}                                                   | cluster.site
cluster: {port: 9200}                                                | cluster.port
clusterDomain: other.local                                           | clusterDomain
auth: {user: root}                                                   | auth.user
persistence: {size: 20Gi}                                            | persistence.size
persistence: {storageClass: fast}                                    | persistence.storageClass
""")
    void refusalNamesTheField(String change, String field) throws IOException {
        Map<String, String> installed = FixedField.annotations(spec("{}"));

        assertThatThrownBy(
                        () -> {
                            ClusterSpec spec = spec(change);
                            SpecChecks.check(NAMES, spec);
                            FixedField.check(spec, installed);
                        })
                .isInstanceOf(InvalidField.class)
                .hasMessageStartingWith("spec." + field + ": ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.b", "1st", "a-name-that-leaves-no-room-for-the-hash-of-pods"})
    void refusesANameThatServicesOrPodsCannotHave(String name) {
        assertThatThrownBy(() -> SpecChecks.check(new Names("iot", name), spec("{}")))
                .hasMessageStartingWith("metadata.name: ");
    }

    @Test
    void onlyAChangeOfThePodsThemselvesIsANewRevision() throws IOException {
        String revision = revision("{}");

        assertThat(
                        revision(
                                "{journal: {groups: [1]}, replicaCount: 5, brokers: {replicaCount:"
                                        + " 2}, service: {annotations: {a: b}}}"))
                .isEqualTo(revision);
        assertThat(revision("config: {topics: {defaults: {retention.ms: 1d}}}"))
                .isNotEqualTo(revision);
        assertThat(revision("connectors: {replicaCount: 2, javaOptions: -Xmx4g}"))
                .isEqualTo(revision);
        assertThat(revision("connectors: {existingSecret: db}")).isNotEqualTo(revision);
        assertThat(revision("podAnnotations: {restart: now}")).isNotEqualTo(revision);
    }

    private static String revision(String change) throws IOException {
        return new PodTemplate(NAMES, spec(change), Role.MEMBER).revision();
    }

    private static ClusterSpec spec(String yaml) throws IOException {
        Path definition =
                Path.of(
                        System.getProperty("mortise.root"),
                        "operator/src/main/kubernetes/cluster-crd.yaml");
        ObjectNode spec = (ObjectNode) YAML.readTree(yaml);
        spec.putObject("image").put("repository", "mortise").put("tag", "1");
        addDefaults(
                spec,
                YAML.readTree(definition.toFile())
                        .at("/spec/versions/0/schema/openAPIV3Schema/properties/spec"));
        return ClusterSpec.parse(spec);
    }

    /** Does what the API server does with a new resource. */
    private static void addDefaults(ObjectNode value, JsonNode schema) {
        for (var field : schema.path("properties").properties()) {
            if (field.getValue().has("default")) {
                value.putIfAbsent(field.getKey(), field.getValue().get("default"));
            }
            if (value.get(field.getKey()) instanceof ObjectNode nested) {
                addDefaults(nested, field.getValue());
            }
        }
    }
}
