// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.kafka.session.Api;

import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Joins groups by one heartbeat and then is silent, which no client library does. The coordinator
 * must be running.
 *
 * @param topic what members read; it has one partition
 */
record Heartbeats(int port, String topic) {
    private static final int PATIENCE_MILLIS = 120_000;

    /** What the coordinator answered. */
    record Joined(int epoch, int heartbeatMillis) {}

    /**
     * @param type {@code consumer}, {@code share} or {@code streams}
     */
    Joined join(String type, String group, String member) throws IOException {
        return switch (call(request(type, group, member))) {
            case ConsumerGroupHeartbeatResponseData it ->
                    new Joined(it.memberEpoch(), it.heartbeatIntervalMs());
            case ShareGroupHeartbeatResponseData it ->
                    new Joined(it.memberEpoch(), it.heartbeatIntervalMs());
            case StreamsGroupHeartbeatResponseData it ->
                    new Joined(it.memberEpoch(), it.heartbeatIntervalMs());
            default -> throw new IllegalArgumentException(type);
        };
    }

    private ApiMessage request(String type, String group, String member) {
        return switch (type) {
            case "consumer" ->
                    new ConsumerGroupHeartbeatRequestData()
                            .setGroupId(group)
                            .setMemberId(member)
                            .setRebalanceTimeoutMs(PATIENCE_MILLIS)
                            .setSubscribedTopicNames(List.of(topic))
                            .setTopicPartitions(List.of());
            case "share" ->
                    new ShareGroupHeartbeatRequestData()
                            .setGroupId(group)
                            .setMemberId(member)
                            .setSubscribedTopicNames(List.of(topic));
            default -> streams(group, member);
        };
    }

    /** A process with one stateful task, whose changelog is the topic {@code changelog}. */
    private ApiMessage streams(String group, String member) {
        var changelog = new StreamsGroupHeartbeatRequestData.TopicInfo().setName("changelog");
        var task =
                new StreamsGroupHeartbeatRequestData.Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of(topic))
                        .setStateChangelogTopics(List.of(changelog));
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setProcessId(member)
                .setRebalanceTimeoutMs(PATIENCE_MILLIS)
                .setTopology(
                        new StreamsGroupHeartbeatRequestData.Topology()
                                .setSubtopologies(List.of(task)))
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
    }

    private ApiMessage call(ApiMessage request) throws IOException {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        short version = Api.valueOf(api.name()).maxVersion();
        var header = new RequestHeader(api, version, "silent", 1);
        byte[] frame =
                Utils.toArray(
                        RequestUtils.serialize(
                                header.data(), header.headerVersion(), request, version));
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(PATIENCE_MILLIS);
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(frame.length);
            out.write(frame);
            var in = new DataInputStream(socket.getInputStream());
            var response =
                    AbstractResponse.parseResponse(
                            ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
            assertThat(response.errorCounts()).as("%s", response).containsOnlyKeys(Errors.NONE);
            return response.data();
        }
    }
}
