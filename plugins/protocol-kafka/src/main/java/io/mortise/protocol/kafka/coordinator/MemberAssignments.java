// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.protocol.ConsumerGroups.Assignment;

import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.types.SchemaException;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the assigned partitions from the description of a member of each type of group. */
final class MemberAssignments {
    private MemberAssignments() {}

    static List<Assignment> of(ConsumerGroupDescribeResponseData.Member member) {
        return member.assignment().topicPartitions().stream()
                .flatMap(it -> assignments(it.topicName(), it.partitions()))
                .toList();
    }

    static List<Assignment> of(ShareGroupDescribeResponseData.Member member) {
        return member.assignment().topicPartitions().stream()
                .flatMap(it -> assignments(it.topicName(), it.partitions()))
                .toList();
    }

    /** The leader of a classic group writes the assignment, so it may be empty or malformed. */
    static List<Assignment> of(
            DescribeGroupsResponseData.DescribedGroup group,
            DescribeGroupsResponseData.DescribedGroupMember member) {
        if (!group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)) {
            return List.of();
        }
        try {
            return ConsumerProtocol.deserializeAssignment(
                            ByteBuffer.wrap(member.memberAssignment()))
                    .partitions()
                    .stream()
                    .map(it -> new Assignment(it.topic(), it.partition()))
                    .toList();
        } catch (SchemaException unreadable) {
            return List.of();
        }
    }

    /** An active task reads its partition of every source topic of its subtopology. */
    static List<Assignment> of(
            StreamsGroupDescribeResponseData.DescribedGroup group,
            StreamsGroupDescribeResponseData.Member member) {
        if (group.topology() == null || group.topology().subtopologies() == null) {
            return List.of();
        }
        List<Assignment> all = new ArrayList<>();
        for (var subtopology : group.topology().subtopologies()) {
            List<String> topics = new ArrayList<>(subtopology.sourceTopics());
            subtopology.repartitionSourceTopics().forEach(it -> topics.add(it.name()));
            for (var tasks : member.assignment().activeTasks()) {
                if (tasks.subtopologyId().equals(subtopology.subtopologyId())) {
                    topics.forEach(
                            topic -> assignments(topic, tasks.partitions()).forEach(all::add));
                }
            }
        }
        return all;
    }

    private static Stream<Assignment> assignments(String topic, List<Integer> partitions) {
        return partitions.stream().map(partition -> new Assignment(topic, partition));
    }
}
