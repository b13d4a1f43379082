// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The effect of an administrative request on one resource, derived from the request and response
 * for the audit log.
 *
 * @param resource such as {@code topic orders}
 */
record AdminOutcome(String resource, Errors error, Map<String, String> details) {
    private static final String TOPIC = "topic ";
    private static final String GROUP = "group ";

    private AdminOutcome(String resource, short error, Map<String, String> details) {
        this(resource, Errors.forCode(error), details);
    }

    /** Returns the outcomes of a request, or an empty list if it only validates. */
    static List<AdminOutcome> of(ApiMessage asked, ApiMessage answer) {
        return switch (answer) {
            case CreateTopicsResponseData it -> created((CreateTopicsRequestData) asked, it);
            case CreatePartitionsResponseData it -> grown((CreatePartitionsRequestData) asked, it);
            case AlterConfigsResponseData it -> replaced((AlterConfigsRequestData) asked, it);
            case IncrementalAlterConfigsResponseData it ->
                    altered((IncrementalAlterConfigsRequestData) asked, it);
            case DeleteTopicsResponseData it ->
                    it.responses().stream()
                            .map(
                                    one ->
                                            new AdminOutcome(
                                                    TOPIC
                                                            + (one.name() == null
                                                                    ? one.topicId()
                                                                    : one.name()),
                                                    one.errorCode(),
                                                    Map.of()))
                            .toList();
            case WriteTxnMarkersResponseData it -> WriteTxnMarkersHandler.outcomes(it);
            case DeleteRecordsResponseData it -> trimmed(it);
            case DeleteGroupsResponseData it ->
                    it.results().stream()
                            .map(
                                    one ->
                                            new AdminOutcome(
                                                    GROUP + one.groupId(),
                                                    one.errorCode(),
                                                    Map.of()))
                            .toList();
            case OffsetDeleteResponseData it -> forgotten((OffsetDeleteRequestData) asked, it);
            case AlterShareGroupOffsetsResponseData it ->
                    List.of(reset((AlterShareGroupOffsetsRequestData) asked, it));
            case DeleteShareGroupOffsetsResponseData it ->
                    List.of(unshared((DeleteShareGroupOffsetsRequestData) asked, it));
            case CreateAclsResponseData it ->
                    SecurityOutcomes.of((CreateAclsRequestData) asked, it);
            case DeleteAclsResponseData it ->
                    SecurityOutcomes.of((DeleteAclsRequestData) asked, it);
            case AlterUserScramCredentialsResponseData it ->
                    SecurityOutcomes.of((AlterUserScramCredentialsRequestData) asked, it);
            case AlterClientQuotasResponseData it ->
                    SecurityOutcomes.of((AlterClientQuotasRequestData) asked, it);
            default ->
                    throw new IllegalArgumentException(
                            "not a response to an audited request: " + answer.getClass());
        };
    }

    private static List<AdminOutcome> created(
            CreateTopicsRequestData asked, CreateTopicsResponseData answer) {
        return asked.validateOnly()
                ? List.of()
                : answer.topics().stream()
                        .map(it -> new AdminOutcome(TOPIC + it.name(), it.errorCode(), Map.of()))
                        .toList();
    }

    private static List<AdminOutcome> grown(
            CreatePartitionsRequestData asked, CreatePartitionsResponseData answer) {
        Map<String, Map<String, String>> counts = new HashMap<>();
        asked.topics()
                .forEach(
                        it -> counts.put(TOPIC + it.name(), Map.of("partitions", "" + it.count())));
        return asked.validateOnly()
                ? List.of()
                : answer.results().stream()
                        .map(it -> of(TOPIC + it.name(), it.errorCode(), counts))
                        .toList();
    }

    private static List<AdminOutcome> replaced(
            AlterConfigsRequestData asked, AlterConfigsResponseData answer) {
        Map<String, Map<String, String>> configs = new HashMap<>();
        for (var resource : asked.resources()) {
            var own =
                    configs.computeIfAbsent(
                            named(resource.resourceType(), resource.resourceName()),
                            _ -> new HashMap<>());
            resource.configs().forEach(it -> own.put(it.name(), String.valueOf(it.value())));
        }
        return asked.validateOnly()
                ? List.of()
                : answer.responses().stream()
                        .map(
                                it ->
                                        of(
                                                named(it.resourceType(), it.resourceName()),
                                                it.errorCode(),
                                                configs))
                        .toList();
    }

    private static List<AdminOutcome> altered(
            IncrementalAlterConfigsRequestData asked, IncrementalAlterConfigsResponseData answer) {
        Map<String, Map<String, String>> configs = new HashMap<>();
        for (var resource : asked.resources()) {
            var own =
                    configs.computeIfAbsent(
                            named(resource.resourceType(), resource.resourceName()),
                            _ -> new HashMap<>());
            resource.configs().forEach(it -> own.put(it.name(), String.valueOf(it.value())));
        }
        return asked.validateOnly()
                ? List.of()
                : answer.responses().stream()
                        .map(
                                it ->
                                        of(
                                                named(it.resourceType(), it.resourceName()),
                                                it.errorCode(),
                                                configs))
                        .toList();
    }

    private static String named(byte resourceType, String name) {
        return ConfigResource.Type.forId(resourceType).name().toLowerCase(Locale.ROOT) + " " + name;
    }

    /**
     * Creates an outcome. Details of a refused change are omitted, because they may contain a
     * broker setting with a password.
     */
    private static AdminOutcome of(
            String resource, short error, Map<String, Map<String, String>> details) {
        return new AdminOutcome(
                resource, error, error == 0 ? details.getOrDefault(resource, Map.of()) : Map.of());
    }

    /**
     * Returns the outcomes of DeleteRecords. Repartition topics are omitted, because Kafka Streams
     * trims them continuously.
     */
    private static List<AdminOutcome> trimmed(DeleteRecordsResponseData answer) {
        List<AdminOutcome> outcomes = new ArrayList<>();
        for (var topic : answer.topics()) {
            Map<String, String> starts = new HashMap<>();
            short error = 0;
            for (var it : topic.partitions()) {
                if (it.errorCode() == 0) {
                    starts.put("partition " + it.partitionIndex(), "before " + it.lowWatermark());
                } else {
                    error = it.errorCode();
                }
            }
            if (!topic.name().endsWith("-repartition")) {
                outcomes.add(
                        new AdminOutcome(
                                TOPIC + topic.name(), starts.isEmpty() ? error : 0, starts));
            }
        }
        return outcomes;
    }

    private static List<AdminOutcome> forgotten(
            OffsetDeleteRequestData asked, OffsetDeleteResponseData answer) {
        Map<String, String> partitions = new HashMap<>();
        for (var topic : answer.topics()) {
            topic.partitions().stream()
                    .filter(it -> it.errorCode() == 0)
                    .forEach(
                            it ->
                                    partitions.merge(
                                            topic.name(),
                                            "" + it.partitionIndex(),
                                            (a, b) -> a + "," + b));
        }
        return List.of(new AdminOutcome(GROUP + asked.groupId(), answer.errorCode(), partitions));
    }

    private static AdminOutcome reset(
            AlterShareGroupOffsetsRequestData asked, AlterShareGroupOffsetsResponseData answer) {
        Map<String, String> starts = new HashMap<>();
        for (var topic : asked.topics()) {
            topic.partitions()
                    .forEach(
                            it ->
                                    starts.put(
                                            topic.topicName() + "-" + it.partitionIndex(),
                                            "" + it.startOffset()));
        }
        Map<String, String> done = new HashMap<>();
        for (var topic : answer.responses()) {
            topic.partitions().stream()
                    .filter(it -> it.errorCode() == 0)
                    .map(it -> topic.topicName() + "-" + it.partitionIndex())
                    .forEach(it -> done.put(it, starts.getOrDefault(it, "")));
        }
        return new AdminOutcome(GROUP + asked.groupId(), answer.errorCode(), done);
    }

    private static AdminOutcome unshared(
            DeleteShareGroupOffsetsRequestData asked, DeleteShareGroupOffsetsResponseData answer) {
        Map<String, String> topics = new HashMap<>();
        answer.responses().stream()
                .filter(it -> it.errorCode() == 0)
                .forEach(it -> topics.put(it.topicName(), "all partitions"));
        return new AdminOutcome(GROUP + asked.groupId(), answer.errorCode(), topics);
    }
}
