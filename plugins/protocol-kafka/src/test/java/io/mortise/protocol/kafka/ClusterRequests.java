// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

import java.util.List;

/** Administrative requests about the topic {@code t} that every version of their API can carry. */
final class ClusterRequests {
    private ClusterRequests() {}

    static ApiMessage replaceConfigs() {
        var group =
                new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(ConfigResource.Type.GROUP.id())
                        .setResourceName("g");
        group.configs()
                .add(
                        new AlterConfigsRequestData.AlterableConfig()
                                .setName("consumer.session.timeout.ms")
                                .setValue("50000"));
        var request = new AlterConfigsRequestData();
        request.resources().add(group);
        return request;
    }

    static ApiMessage moveLog() {
        var directory = new AlterReplicaLogDir().setPath("/none");
        directory
                .topics()
                .add(new AlterReplicaLogDirTopic().setName("t").setPartitions(List.of(0)));
        var request = new AlterReplicaLogDirsRequestData();
        request.dirs().add(directory);
        return request;
    }

    static ApiMessage elect() {
        var request = new ElectLeadersRequestData();
        request.topicPartitions()
                .add(
                        new ElectLeadersRequestData.TopicPartitions()
                                .setTopic("t")
                                .setPartitions(List.of(0, 99)));
        return request;
    }

    static ApiMessage reassign() {
        var partition = new ReassignablePartition().setReplicas(List.of(1, 2));
        var topic = new ReassignableTopic().setName("t").setPartitions(List.of(partition));
        return new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic));
    }

    static ApiMessage describeQuorum() {
        return DescribeQuorumRequest.singletonRequest(new TopicPartition("__cluster_metadata", 0));
    }

    static ApiMessage updateFeatures() {
        var request = new UpdateFeaturesRequestData();
        request.featureUpdates()
                .add(
                        new UpdateFeaturesRequestData.FeatureUpdateKey()
                                .setFeature("group.version")
                                .setMaxVersionLevel((short) 1));
        return request;
    }
}
