// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import io.mortise.spi.runtime.Clock;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Lists and describes transactional ids for administrators (KIP-664). Thread-safe; futures never
 * complete exceptionally.
 */
public final class TransactionListing {
    private final TransactionRuntime runtime;
    private final Clock clock;

    TransactionListing(TransactionRuntime runtime, Clock clock) {
        this.runtime = runtime;
        this.clock = clock;
    }

    /**
     * Describes one transactional id.
     *
     * @param seesTopic selects the topics to include
     */
    public CompletableFuture<DescribeTransactionsResponseData.TransactionState> describe(
            String id, Predicate<String> seesTopic) {
        var described =
                new DescribeTransactionsResponseData.TransactionState().setTransactionalId(id);
        return runtime.read(runtime.partitionFor(id), shard -> Optional.ofNullable(shard.state(id)))
                .thenApply(
                        state ->
                                state.isEmpty()
                                        ? described.setErrorCode(
                                                Errors.TRANSACTIONAL_ID_NOT_FOUND.code())
                                        : fill(described, state.get(), seesTopic))
                .exceptionally(
                        thrown -> described.setErrorCode(Transactions.errorOf(thrown).code()));
    }

    private static DescribeTransactionsResponseData.TransactionState fill(
            DescribeTransactionsResponseData.TransactionState described,
            TxnTransitMetadata state,
            Predicate<String> seesTopic) {
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        for (TopicPartition it : state.topicPartitions()) {
            byTopic.computeIfAbsent(it.topic(), _ -> new ArrayList<>()).add(it.partition());
        }
        byTopic.forEach(
                (topic, indexes) -> {
                    if (seesTopic.test(topic)) {
                        described
                                .topics()
                                .add(
                                        new DescribeTransactionsResponseData.TopicData()
                                                .setTopic(topic)
                                                .setPartitions(indexes));
                    }
                });
        return described
                .setProducerId(state.producerId())
                .setProducerEpoch(state.producerEpoch())
                .setTransactionState(state.txnState().stateName())
                .setTransactionTimeoutMs(state.txnTimeoutMs())
                .setTransactionStartTimeMs(state.txnStartTimestamp());
    }

    /**
     * Lists the transactional ids that match the request.
     *
     * @param seesId selects the ids to include
     * @param executor runs the matching, because a pattern may be slow
     */
    public CompletableFuture<ListTransactionsResponseData> list(
            ListTransactionsRequestData asked, Predicate<String> seesId, Executor executor) {
        Set<String> states = new HashSet<>(asked.stateFilters());
        Set<Long> producers = new HashSet<>(asked.producerIdFilters());
        long now = clock.wallMillis();
        return runtime.select(
                        it ->
                                (states.isEmpty() || states.contains(it.txnState().stateName()))
                                        && (producers.isEmpty()
                                                || producers.contains(it.producerId()))
                                        && (asked.durationFilter() < 0
                                                || now - it.txnStartTimestamp()
                                                        > asked.durationFilter()))
                .thenApplyAsync(found -> answer(asked, found, seesId), executor)
                .exceptionally(thrown -> failed(Transactions.errorOf(thrown)));
    }

    /** Returns the response for a tenant that has never had a transactional id. */
    public static ListTransactionsResponseData none(ListTransactionsRequestData asked) {
        return answer(asked, Map.of(), _ -> false);
    }

    private static ListTransactionsResponseData answer(
            ListTransactionsRequestData asked,
            Map<String, TxnTransitMetadata> found,
            Predicate<String> seesId) {
        String text = asked.transactionalIdPattern();
        Pattern pattern;
        try {
            pattern = text == null || text.isEmpty() ? null : Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            return failed(Errors.INVALID_REGULAR_EXPRESSION);
        }
        var answer =
                new ListTransactionsResponseData()
                        .setUnknownStateFilters(
                                asked.stateFilters().stream()
                                        .filter(it -> TransactionState.fromName(it).isEmpty())
                                        .toList());
        new TreeMap<>(found)
                .forEach(
                        (id, state) -> {
                            if ((pattern == null || pattern.matches(id)) && seesId.test(id)) {
                                answer.transactionStates()
                                        .add(
                                                new ListTransactionsResponseData.TransactionState()
                                                        .setTransactionalId(id)
                                                        .setProducerId(state.producerId())
                                                        .setTransactionState(
                                                                state.txnState().stateName()));
                            }
                        });
        return answer;
    }

    private static ListTransactionsResponseData failed(Errors error) {
        return new ListTransactionsResponseData().setErrorCode(error.code());
    }
}
