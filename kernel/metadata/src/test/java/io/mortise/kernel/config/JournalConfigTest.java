// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class JournalConfigTest {
    private static final String PEERS =
            "peers: [0@127.0.0.1:9400, 1@127.0.0.1:9500, 2@127.0.0.1:9600]";
    private static final String META = "meta: [0@127.0.0.1:9100]";

    private static BrokerConfig read(String roles, String cluster, String more)
            throws ConfigException {
        return BrokerConfigReader.read(
                "mortise.yaml",
                "roles: [%s]\ncluster: {%s}\n%s"
                        .formatted(
                                roles,
                                cluster.replace("PEERS", PEERS).replace("META", META),
                                more));
    }

    @Test
    void aJournalNodeHasItsPeersAndTheMembers() throws ConfigException {
        ClusterConfig cluster =
                requireNonNull(read("journal", "group: 7, PEERS, META", "").cluster());

        assertThat(cluster.peers()).hasSize(3);
        assertThat(cluster.journal())
                .isEqualTo(
                        new ClusterConfig.Journal(
                                7, List.of(new MetadataConfig.Peer(0, "127.0.0.1", 9100))));
    }

    /** The sizing page gives a group 100 MB/s. */
    @Test
    void aJournalNodeCopiesFasterThanItsGroupIsWritten() throws ConfigException {
        ClusterConfig journal =
                requireNonNull(read("journal", "group: 7, PEERS, META", "").cluster());
        ClusterConfig limited =
                requireNonNull(
                        read("journal", "group: 7, PEERS, META, copyBytesPerSecond: 5MB", "")
                                .cluster());

        assertThat(journal.copyBytesPerSecond()).isEqualTo(400L << 20);
        assertThat(journal.maxRaftLogBytes()).isEqualTo(2L << 30);
        assertThat(limited.copyBytesPerSecond()).isEqualTo(5L << 20);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    journal               | PEERS, META                                  |                                   | cluster.group
                    journal               | group: 0, PEERS, META                        |                                   | cluster.group
                    journal               | group: 1, PEERS                              |                                   | cluster.meta
                    journal               | group: 1, META                               |                                   | cluster.peers
                    journal               | group: 1, PEERS, meta: [0@localhost:9400]    |                                   | address of a member
                    journal               | group: 1, PEERS, meta: [0@10.0.0.1:9100]     |                                   | cluster.key
                    journal               | group: 1, PEERS, META                        | remoteStorage: {store: directory} | no effect on a journal node
                    journal               | group: 1, PEERS, META                        | topics: {defaults: {partitions: 1}} | no effect on a journal node
                    journal, broker       | group: 1, PEERS, META                        |                                   | [journal] or [standby]
                    meta, journal, broker | group: 1, PEERS                              |                                   | roles: [journal]
                    """)
    void aMistakeIsNamed(String roles, String cluster, @Nullable String more, String message) {
        assertThatThrownBy(() -> read(roles, cluster, more == null ? "" : more))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }
}
