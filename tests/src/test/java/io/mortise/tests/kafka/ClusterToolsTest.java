// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.tests.cluster.SingleNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.tools.ClusterTool;
import org.apache.kafka.tools.DelegationTokenCommand;
import org.apache.kafka.tools.FeatureCommand;
import org.apache.kafka.tools.LeaderElectionCommand;
import org.apache.kafka.tools.MetadataQuorumCommand;
import org.apache.kafka.tools.reassign.ReassignPartitionsCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Apache Kafka's tools for the cluster, on one node. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterToolsTest {
    private KafkaBroker broker;
    private Admin admin;
    private Path data;
    private Path files;

    @BeforeAll
    void start(@TempDir Path directory, @TempDir Path scratch) throws Exception {
        data = directory;
        files = scratch;
        broker = new KafkaBroker(data);
        admin = broker.admin();
        admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    private AdminTool tool(AdminTool.Main main) {
        return new AdminTool(main, broker.bootstrap());
    }

    /** Single quotes stand for double ones. */
    private Path file(String json) throws IOException {
        return Files.writeString(
                Files.createTempFile(files, "tool", ".json"), json.replace('\'', '"'));
    }

    @Test
    void theClusterHasAnIdAndEndpoints() {
        AdminTool cluster = tool(ClusterTool::main);
        assertThat(cluster.run("cluster-id BOOTSTRAP"))
                .contains(broker.broker().broker().clusterId());
        assertThat(cluster.run("list-endpoints BOOTSTRAP"))
                .contains("0 127.0.0.1 " + broker.broker().port("kafka"));
        assertThat(cluster.attempt("unregister BOOTSTRAP --id 0").printed())
                .contains("does not support the broker unregistration");
    }

    @Test
    @SingleNode("It expects one broker or one replica")
    void theQuorumIsThisNodeAndItsLogGrowsWithEachChange() throws Exception {
        AdminTool quorum = tool(MetadataQuorumCommand::main);
        assertThat(quorum.run("describe --status"))
                .contains("LeaderId: 0", "MaxFollowerLag: 0", "CurrentVoters: [{\"id\": 0");
        assertThat(quorum.run("describe --replication --human-readable")).contains("ms ago Leader");
        assertThat(quorum.refused("remove-controller -i 0 -d AAAAAAAAAAAAAAAAAAAAAQ"))
                .contains("does not support REMOVE_RAFT_VOTER");

        long before = admin.describeMetadataQuorum().quorumInfo().get().highWatermark();
        admin.createTopics(List.of(new NewTopic("another", 1, (short) 1))).all().get();
        assertThat(admin.describeMetadataQuorum().quorumInfo().get().highWatermark())
                .isGreaterThan(before);
    }

    @Test
    void featuresAreShownAndKeepTheirLevels() {
        AdminTool features = tool(FeatureCommand::main);
        assertThat(features.run("describe"))
                .containsPattern("metadata.version .* FinalizedVersionLevel: 4.3-IV0")
                .containsPattern("group.version .* FinalizedVersionLevel: 1");
        assertThat(features.run("upgrade --feature group.version=1")).contains("upgraded to 1");
        assertThat(features.refused("disable --feature group.version"))
                .contains(
                        "fixed by the Mortise release: group.version has level 1 and cannot be set"
                                + " to 0");
        assertThat(features.refused("upgrade --feature kraft.version=1"))
                .contains("kraft.version has level 0");
    }

    @Test
    void noElectionIsNeeded() {
        AdminTool election = tool(LeaderElectionCommand::main);
        assertThat(election.run("--election-type preferred --topic t --partition 0"))
                .contains("Valid replica already elected for partitions t-0");
        assertThat(election.run("--election-type unclean --all-topic-partitions")).isBlank();
        assertThat(election.refused("--election-type preferred --topic t --partition 1"))
                .contains("does not host this topic-partition");
    }

    @Test
    @SingleNode("Kafka's admin client reaches only the active node")
    void aPlanThatMovesNothingIsExecutedAndVerified() throws Exception {
        AdminTool reassign = tool(ReassignPartitionsCommand::main);
        String proposed =
                reassign.run(
                        "--generate --broker-list 0 --topics-to-move-json-file "
                                + file("{'version':1,'topics':[{'topic':'t'}]}"));
        String plan =
                " --reassignment-json-file " + file(proposed.strip().lines().toList().getLast());

        assertThat(reassign.run("--execute" + plan)).contains("Successfully started");
        assertThat(reassign.run("--list")).contains("No partition reassignments found");
        assertThat(reassign.run("--verify" + plan))
                .contains("t-0 is completed", "Clearing broker-level throttles");
        assertThat(reassign.run("--cancel" + plan))
                .contains("None of the specified partition reassignments are active");
        assertThat(reassign.refused("--execute --throttle 1000" + plan))
                .contains("no replication to throttle");
    }

    @Test
    @SingleNode("Kafka's admin client reaches only the active node")
    void partitionsMoveNeitherToOtherBrokersNorToOtherDirectories() throws Exception {
        AdminTool reassign = tool(ReassignPartitionsCommand::main);
        assertThat(reassign.refused(execute("[0,1]", "['any','any']")))
                .contains("Unknown broker id 1");
        var twice = Optional.of(new NewPartitionReassignment(List.of(0, 1)));
        assertThatThrownBy(
                        () ->
                                admin.alterPartitionReassignments(
                                                Map.of(new TopicPartition("t", 0), twice))
                                        .all()
                                        .get())
                .hasMessageContaining("only the assignment [0] is possible");

        Path logs = data.toAbsolutePath().resolve("logs");
        assertThat(reassign.run(execute("[0]", "['" + logs.resolve("segment") + "']")))
                .contains("Successfully started moving");
        assertThat(reassign.refused(execute("[0]", "['" + logs.resolve("memory") + "']")))
                .contains("do not satisfy the configured policy");
        assertThat(reassign.refused(execute("[0]", "['/nowhere']")))
                .contains("log directory is not found");
    }

    private String execute(String replicas, String directories) throws IOException {
        return "--execute --reassignment-json-file "
                + file(
                        "{'version':1,'partitions':[{'topic':'t','partition':0,'replicas':%s,'log_dirs':%s}]}"
                                .formatted(replicas, directories));
    }

    @Test
    void thereAreNoDelegationTokens() throws Exception {
        assertThat(
                        tool(DelegationTokenCommand::main)
                                .refused(
                                        "--create --max-life-time-period -1 --command-config "
                                                + file("")))
                .contains("does not support CREATE_DELEGATION_TOKEN");
    }
}
