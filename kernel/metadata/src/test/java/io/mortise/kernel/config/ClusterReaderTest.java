// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.config.MetadataConfig.Peer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class ClusterReaderTest {
    private static final String LOCAL = "0@127.0.0.1:9100, 1@127.0.0.1:9200, 2@127.0.0.1:9300";

    private static BrokerConfig read(String peers, String... lines) throws ConfigException {
        return BrokerConfigReader.read(
                "mortise.yaml",
                "cluster:\n  preview: true\n  peers: [" + peers + "]\n" + String.join("\n", lines));
    }

    private static void refused(String message, String peers, String... lines) {
        assertThatThrownBy(() -> read(peers, lines))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void isAbsentByDefaultAndOnFreePorts() throws Exception {
        assertThat(BrokerConfig.defaults().cluster()).isNull();
        assertThat(read(LOCAL).cluster()).isNotNull();
        assertThat(read(LOCAL).onFreePorts().cluster()).isNull();
    }

    @Test
    void readsAndSortsPeers() throws Exception {
        String peers = "2@c:9100, '0@[2001:db8::1]:9100', 1@10.0.0.2:9100";
        ClusterConfig cluster =
                requireNonNull(
                        read(peers, "  key: a.key", "  electionTimeoutMillis: 2s").cluster());
        assertThat(cluster.peers())
                .containsExactly(
                        new Peer(0, "2001:db8::1", 9100),
                        new Peer(1, "10.0.0.2", 9100),
                        new Peer(2, "c", 9100));
        assertThat(ClusterConfig.format(cluster.peers().getFirst()))
                .isEqualTo("0@[2001:db8::1]:9100");
        assertThat(cluster.key()).isEqualTo("a.key");
        assertThat(cluster.electionTimeoutMillis()).isEqualTo(2_000);
    }

    @Test
    void loopbackNeedsNoKey() throws Exception {
        assertThat(read("0@localhost:9100, '1@[::1]:9102', 2@127.0.0.2:9100").cluster())
                .extracting("key", "electionTimeoutMillis")
                .containsExactly(null, 1_000);
    }

    @Test
    void doesNotNeedPreview() throws Exception {
        assertThat(BrokerConfigReader.read("f", "cluster: {peers: [" + LOCAL + "]}").cluster())
                .isNotNull()
                .isEqualTo(read(LOCAL).cluster());
    }

    @Test
    void readsTheLimitsOfCatchingUp() throws Exception {
        assertThat(read(LOCAL, "  maxRaftLogBytes: 64MB", "  copyBytesPerSecond: 2MB").cluster())
                .extracting(ClusterConfig::maxRaftLogBytes, ClusterConfig::copyBytesPerSecond)
                .containsExactly(64L << 20, 2L << 20);
        refused("cluster.maxRaftLogBytes", LOCAL, "  maxRaftLogBytes: 1MB");
    }

    @Test
    void refusesInvalidPeers() {
        refused("line 3: cluster.peers: a cluster has 3 to 7 nodes, not 0", "");
        refused("3 to 7 nodes, not 8", LOCAL + ", 3@127.0.0.1:9400".repeat(5));
        refused("the id 1 is listed twice", "0@a:1, 1@b:1, 1@c:1");
        refused("(nodeId 7) is not listed: set nodeId to one of [0, 1, 2]", LOCAL, "nodeId: 7");
        for (String peer :
                List.of("a:1", "0@a", "-1@a:1", "0@::1:1", "0@[x:y]:1", "4294967296@a:1")) {
            refused("value '" + peer + "' is not allowed", "'" + peer + "'");
        }
        refused("allowed: 1 to 65534", "0@a:65535");
        refused("allowed: 1 to 65534", "0@a:0");
        refused("wildcard", "0@0.0.0.0:9100");
        refused("wildcard", "'0@[::]:9100'");
    }

    @Test
    void refusesOverlappingPorts() throws Exception {
        refused("0@a:9100 and 2@A:9101 overlap", "0@a:9100, 1@b:9100, 2@A:9101");
        refused("overlap", "0@localhost:9100, 1@127.0.0.1:9100, 2@127.0.0.1:9300");
        refused("listeners.mqtt.port is 9101", LOCAL, "listeners: {mqtt: {port: 9101}}");
        refused("listeners.a.port is 9100", LOCAL, "listeners: {a: {port: 9100, bind: 0.0.0.0}}");
        assertThat(read(LOCAL, "listeners: {a: {port: 9100, enabled: false}}").cluster())
                .isNotNull();
    }

    @Test
    void refusesUnsafeOrUnreachableHosts() {
        refused("cluster.key: is required, because 0@a:1 is not on", "0@a:1, 1@b:1, 2@c:1");
        refused("cluster.key: is required", "0@127.example:1, 1@b:1, 2@c:1");
        refused("0@localhost:1 is on loopback", "0@localhost:1, 1@b:1, 2@c:1", "  key: k");
    }

    @Test
    void refusesOtherMistakes() {
        refused("from 300 to 60000", LOCAL, "  electionTimeoutMillis: 299");
        refused("did you mean 'key'?", LOCAL, "  kye: a");
        refused("cannot be combined", LOCAL, "metadata: {carrier: ratis}");
    }

    @Test
    void readsTheEnvironment(@TempDir Path directory) throws Exception {
        var variables =
                Map.of(
                        "MORTISE_CLUSTER__PEERS", "[" + LOCAL + "]",
                        "MORTISE_CLUSTER__PREVIEW", "true",
                        "MORTISE_CLUSTER__ELECTION_TIMEOUT_MILLIS", "500");
        assertThat(new ConfigDirectory(directory, variables).config().cluster())
                .isEqualTo(read(LOCAL, "  electionTimeoutMillis: 500").cluster());
    }

    @Test
    void theShippedExampleIsValid() throws Exception {
        String root = System.getProperty("mortise.root");
        String shipped = Files.readString(Path.of(root, "distribution/src/main/conf/mortise.yaml"));
        int start = shipped.indexOf("#cluster:");
        String example = shipped.substring(start, shipped.indexOf("\n\n", start));
        assertThat(BrokerConfigReader.read("f", example.replaceAll("(?m)^#", "")).cluster())
                .extracting("key", "electionTimeoutMillis")
                .containsExactly("cluster.key", 1_000);
    }
}
