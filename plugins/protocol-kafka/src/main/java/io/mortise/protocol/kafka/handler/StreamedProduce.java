// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.mapping.ProducedBatch;
import io.mortise.protocol.kafka.mapping.RecordRules;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.ProduceRoute;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.netty.buffer.Unpooled;

import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Handles one produce request on a broker node, through the connection's {@link AppendStream}. A
 * request that would be refused, or needs more of the active node than offsets, is forwarded. That
 * node then answers it with its own metadata. Confined to the event loop.
 */
final class StreamedProduce {
    private final Services services;
    private final Request<ProduceRequestData> request;
    private final KafkaConnection connection;
    private final List<AppendStream.Batch> batches = new ArrayList<>();
    private final List<Tracing.@Nullable Appending> spans = new ArrayList<>(0);

    private StreamedProduce(Services services, Request<ProduceRequestData> request) {
        this.services = services;
        this.request = request;
        this.connection = request.connection();
    }

    static void handle(
            StatelessProtocolContext context,
            Services services,
            Request<ProduceRequestData> request) {
        ProduceRoute route = request.connection().produceRoute(context);
        var produce = new StreamedProduce(services, request);
        AckLevel level = ProduceOperation.level(request.message().acks());
        if (level != null && route.mayAppend(request, produce.topics()) && produce.validate()) {
            Identity client = request.connection().identity();
            produce.count();
            produce.beginSpans();
            route.append(
                    request,
                    new AppendStream.Append(
                            client.principal(),
                            client.host(),
                            level,
                            ProduceGuard.attachment(request),
                            produce.batches),
                    produce::respond);
        } else {
            route.forward(request);
        }
    }

    private Stream<Topic> topics() {
        return request.message().topicData().stream()
                .flatMap(
                        it ->
                                Stream.ofNullable(
                                        services.find(connection, it.topicId(), it.name())));
    }

    private boolean validate() {
        String transactionalId = request.message().transactionalId();
        return connection.quota().checkStorage() == null
                && (transactionalId == null
                        || connection
                                .identity()
                                .may(Operation.WRITE, ResourceType.TRANSACTION, transactionalId))
                && request.message().topicData().stream().allMatch(this::addIfValid)
                && !batches.isEmpty();
    }

    private boolean addIfValid(TopicProduceData asked) {
        Topic topic = services.find(connection, asked.topicId(), asked.name());
        return topic != null
                && !topic.internal()
                && connection.identity().may(Operation.WRITE, ResourceType.TOPIC, topic.name())
                && topic.config(HeldMessages.DELAY_CONFIG).equals("0")
                && asked.partitionData().stream().allMatch(it -> addIfValid(topic, it));
    }

    private boolean addIfValid(Topic topic, PartitionProduceData data) {
        RecordRules rules =
                RecordRules.of(
                        topic,
                        services.clock().wallMillis(),
                        connection.identity().deniedKeys(Operation.WRITE, topic.name()));
        return PartitionLookup.of(topic, data.index()).partition() != null
                && data.records() instanceof MemoryRecords records
                && records.sizeInBytes() <= Integer.parseInt(topic.config("max.message.bytes"))
                && ProducedBatch.validate(records.buffer(), request.version(), rules) == null
                && !rules.delays().seen()
                && batches.add(
                        new AppendStream.Batch(
                                topic, data.index(), Unpooled.wrappedBuffer(records.buffer())));
    }

    private void count() {
        for (AppendStream.Batch batch : batches) {
            ByteBuffer bytes = batch.bytes().nioBuffer();
            connection
                    .connection()
                    .meter()
                    .published(
                            batch.topic(),
                            BatchHeader.recordCount(bytes, bytes.position()),
                            bytes.remaining());
        }
    }

    private void beginSpans() {
        Tracing tracing = services.broker().tracing();
        if (tracing.active()) {
            batches.forEach(
                    it ->
                            spans.add(
                                    tracing.appending(
                                            request.peer(),
                                            it.topic().name(),
                                            it.partition(),
                                            it.bytes().slice())));
        }
    }

    private void respond(List<AppendStream.Result> results) {
        var response = new ProduceResponseData();
        int next = 0;
        for (TopicProduceData asked : request.message().topicData()) {
            var ofTopic =
                    new TopicProduceResponse().setName(asked.name()).setTopicId(asked.topicId());
            response.responses().add(ofTopic);
            for (int end = next + asked.partitionData().size(); next < end; next++) {
                ofTopic.partitionResponses().add(answer(next, results.get(next)));
            }
        }
        request.respond(response);
    }

    private PartitionProduceResponse answer(int index, AppendStream.Result result) {
        AppendStream.Batch batch = batches.get(index);
        Partition log = batch.topic().partition(batch.partition());
        Refusal refusal = result.refusal();
        Tracing.Appending traced = spans.isEmpty() ? null : spans.get(index);
        if (traced != null) {
            traced.completed(result.baseOffset(), refusal);
        }
        if (refusal != null && result.guardCode() == 0) {
            connection.connection().meter().refused(refusal);
        }
        var answer =
                new PartitionProduceResponse()
                        .setIndex(batch.partition())
                        .setBaseOffset(result.baseOffset())
                        .setLogAppendTimeMs(result.logAppendTimeMillis())
                        .setLogStartOffset(log == null ? -1 : log.logStartOffset());
        return refusal == null
                ? answer
                : answer.setErrorCode(
                                result.guardCode() == 0
                                        ? ProduceOperation.error(refusal).code()
                                        : (short) result.guardCode())
                        .setErrorMessage(refusal.message());
    }
}
