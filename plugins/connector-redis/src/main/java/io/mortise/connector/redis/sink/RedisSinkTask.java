// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.sink;

import static io.mortise.connector.redis.client.RedisClient.text;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.connector.redis.mapping.RecordMapper;
import io.mortise.connector.redis.mapping.Write;
import io.mortise.connector.redis.mapping.Write.Step;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** Writes each batch of records in one transaction, together with the positions after it. */
final class RedisSinkTask implements SinkTask {
    private static final int ATTEMPTS = 5;

    private final TaskContext context;
    private final RecordMapper mapper;
    private final boolean tolerant;
    private @Nullable RedisClient client;
    private @Nullable Positions positions;
    private @Nullable EvictionGuard guard;

    RedisSinkTask(TaskContext context) {
        this.context = context;
        this.mapper = new RecordMapper(context.settings());
        this.tolerant = context.settings().text("errors.tolerance").equals("all");
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        RedisClient opened = RedisClient.open(context);
        client = opened;
        var kept = new Positions(opened, context);
        positions = kept;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            kept.watch(partitions);
            client.send(Command.MULTI);
            kept.claim(partitions);
            if (execute(opened) != null) {
                Map<SinkPartition, Long> stored = kept.read();
                guard = new EvictionGuard(context, opened, kept, partitions, stored);
                return stored;
            }
        }
        throw contended();
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections)
            throws RetriableException, RejectedRecordException {
        RedisClient open = client;
        Positions kept = positions;
        if (open == null || kept == null) {
            throw new IllegalStateException("put before start");
        }
        List<Write> writes = new ArrayList<>(records.size());
        Map<SinkPartition, Long> touched = new LinkedHashMap<>();
        for (SinkRecord record : records) {
            writes.add(mapper.map(record));
            touched.put(new SinkPartition(record.topic(), record.partition()), 0L);
        }
        guard().check(touched.keySet(), mapper.isIdempotent());
        Set<SinkRecord> reported = new HashSet<>();
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            kept.watch(touched.keySet());
            checkTypes(open, writes);
            Batch batch = batch(writes);
            List<RejectedRecord> fresh =
                    batch.rejected.stream().filter(it -> reported.add(it.source())).toList();
            if (tolerant && !fresh.isEmpty()) {
                rejections.add(fresh);
            }
            if (batch.next.isEmpty() || write(open, kept, batch, writes, rejections)) {
                guard().stored(batch.next);
                if (!tolerant && !batch.rejected.isEmpty()) {
                    throw new RejectedRecordException(batch.rejected.getFirst());
                }
                return;
            }
        }
        throw contended();
    }

    @Override
    public @Nullable Map<SinkPartition, Long> flush() throws RetriableException {
        guard().refreshIfDue();
        return null;
    }

    @Override
    public @Nullable Map<SinkPartition, Long> finish() throws RetriableException {
        guard().refresh();
        return null;
    }

    @Override
    public @Nullable Object rowKey(SinkRecord record) {
        return mapper.keyOf(record);
    }

    private EvictionGuard guard() {
        return Objects.requireNonNull(guard, "the task is not started");
    }

    /** The writes and next offsets of one transaction, and the records that were rejected. */
    private record Batch(
            List<Write> writes, Map<SinkPartition, Long> next, List<RejectedRecord> rejected) {}

    /** Builds a batch. Unless errors are tolerated, it ends before the first rejected record. */
    private Batch batch(List<Write> writes) {
        var batch = new Batch(new ArrayList<>(), new HashMap<>(), new ArrayList<>());
        for (Write write : writes) {
            SinkRecord source = write.source();
            if (write.rejectionReason() != null) {
                batch.rejected.add(new RejectedRecord(source, write.rejectionReason()));
                if (!tolerant) {
                    break;
                }
            }
            batch.writes.add(write);
            batch.next.put(
                    new SinkPartition(source.topic(), source.partition()), source.offset() + 1);
        }
        return batch;
    }

    /**
     * Rejects writes to keys of the wrong type. The check must come first, because a Redis
     * transaction continues after a failed command.
     */
    private void checkTypes(RedisClient open, List<Write> writes) throws RetriableException {
        String wanted = mapper.keyType();
        Map<ByteBuffer, Integer> keys = new LinkedHashMap<>();
        for (Write write : writes) {
            if (write.key() != null
                    && keys.putIfAbsent(ByteBuffer.wrap(write.key()), keys.size()) == null) {
                open.send(Command.TYPE, write.key());
            }
        }
        if (keys.isEmpty()) {
            return;
        }
        List<Object> types = open.answers();
        boolean someAccepted = types.stream().anyMatch(it -> !(it instanceof JedisDataException));
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            if (write.key() == null) {
                continue;
            }
            Object answer = types.get(keys.get(ByteBuffer.wrap(write.key())));
            if (someAccepted && RedisClient.isLastingError(answer)) {
                writes.set(i, write.refused(message(answer)));
                continue;
            }
            if (tolerant && RedisClient.isLastingError(answer)) {
                throw undecided(write.source(), message(answer));
            }
            RedisClient.checked(answer);
            String type = answer == null ? "none" : text(answer);
            if (!type.equals("none") && !type.equals(wanted)) {
                writes.set(
                        i,
                        write.refused(
                                "key '"
                                        + text(write.key())
                                        + "' is a "
                                        + type
                                        + ", not a "
                                        + wanted));
            }
        }
    }

    /**
     * Returns the failure for a batch in which Redis refuses every key. The cause may be the server
     * or the records, and a retry can tell as soon as its batch has a key that is accepted.
     */
    private static RetriableException undecided(SinkRecord record, String why) {
        return new RetriableException(
                "Redis rejected a command: %s (at record %s-%d offset %d)"
                        .formatted(why, record.topic(), record.partition(), record.offset()),
                null);
    }

    private static String message(@Nullable Object error) {
        return String.valueOf(((Exception) Objects.requireNonNull(error)).getMessage());
    }

    /**
     * Writes a batch.
     *
     * @param writes all writes of the call, in which those that Redis does not queue are marked
     * @return false if the transaction was discarded, and the write must be retried
     */
    private boolean write(
            RedisClient open,
            Positions kept,
            Batch batch,
            List<Write> writes,
            Rejections rejections)
            throws RetriableException {
        open.send(Command.MULTI);
        kept.claim(batch.next.keySet());
        List<Write> sent = new ArrayList<>();
        for (Write write : batch.writes) {
            for (Step step : write.steps()) {
                open.send(step.command(), step.arguments());
                sent.add(write);
            }
        }
        kept.move(batch.next);
        open.send(Command.EXEC);
        List<Object> replies = open.answers();
        int end = replies.size() - batch.next.size() - 1;
        List<Object> queued = replies.subList(end - sent.size(), end);
        // Redis discards the transaction if it does not queue a command, as for a key's ACL.
        Map<SinkRecord, String> notQueued = refusals(sent, queued, RedisClient::isLastingError);
        if (!notQueued.isEmpty()
                && queued.stream().anyMatch(it -> !(it instanceof JedisDataException))) {
            writes.replaceAll(
                    it -> {
                        String why = notQueued.get(it.source());
                        return why == null ? it : it.refused(why);
                    });
            return false;
        }
        if (tolerant && !notQueued.isEmpty()) {
            SinkRecord first =
                    sent.stream()
                            .map(Write::source)
                            .filter(notQueued::containsKey)
                            .findFirst()
                            .orElseThrow();
            throw undecided(first, Objects.requireNonNull(notQueued.get(first)));
        }
        List<?> answers = result(replies);
        if (answers == null) {
            return false;
        }
        Map<SinkRecord, String> failed =
                refusals(
                        sent,
                        answers.subList(batch.next.size(), answers.size()),
                        it -> it instanceof JedisDataException);
        if (!failed.isEmpty()) {
            rejectAfterCommit(
                    open,
                    kept,
                    batch.writes.stream()
                            .map(Write::source)
                            .filter(failed::containsKey)
                            .map(
                                    it ->
                                            new RejectedRecord(
                                                    it, Objects.requireNonNull(failed.get(it))))
                            .toList(),
                    rejections);
        }
        return true;
    }

    /**
     * Returns the first error of each record, from the replies to the commands of a transaction.
     */
    private static Map<SinkRecord, String> refusals(
            List<Write> sent, List<?> replies, Predicate<@Nullable Object> isError) {
        Map<SinkRecord, String> errors = new HashMap<>();
        for (int i = 0; i < sent.size(); i++) {
            if (isError.test(replies.get(i))) {
                errors.putIfAbsent(sent.get(i).source(), message(replies.get(i)));
            }
        }
        return errors;
    }

    /**
     * Handles the commands that failed inside a transaction. Redis has run the others and moved the
     * positions. Unless the records become dead letters, the positions are moved back to them.
     */
    private void rejectAfterCommit(
            RedisClient open, Positions kept, List<RejectedRecord> refused, Rejections rejections)
            throws RetriableException {
        try {
            if (!tolerant) {
                throw new RefusedException(Reason.INVALID_REQUEST, describe(refused.getFirst()));
            }
            rejections.add(refused);
        } catch (RefusedException e) {
            Map<SinkPartition, Long> back = new HashMap<>();
            for (RejectedRecord each : refused) {
                SinkRecord record = each.source();
                back.putIfAbsent(
                        new SinkPartition(record.topic(), record.partition()), record.offset());
            }
            kept.watch(back.keySet());
            open.send(Command.MULTI);
            kept.move(back);
            execute(open);
            throw e;
        }
    }

    /** Executes the transaction and returns its replies, or null if a watched key has changed. */
    private static @Nullable List<?> execute(RedisClient open) throws RetriableException {
        open.send(Command.EXEC);
        return result(open.answers());
    }

    private static @Nullable List<?> result(List<Object> answers) throws RetriableException {
        for (Object answer : answers) {
            RedisClient.checked(answer); // the first error explains why EXEC failed
        }
        return (List<?>) answers.getLast();
    }

    private RetriableException contended() {
        return new RetriableException(
                "other tasks of connector "
                        + context.connector()
                        + " keep starting and aborting this task's transactions",
                null);
    }

    private static String describe(RejectedRecord rejected) {
        SinkRecord record = rejected.source();
        return "record "
                + record.topic()
                + "-"
                + record.partition()
                + " offset "
                + record.offset()
                + ": "
                + rejected.why()
                + " (errors.tolerance is none; fix the key or the setting, then restart"
                + " the connector, which writes the later records of this batch again)";
    }

    @Override
    public void moveTo(Map<SinkPartition, Long> to) throws RetriableException {
        RedisClient open = client;
        Positions kept = positions;
        if (open == null || kept == null) {
            throw new IllegalStateException("moveTo before start");
        }
        open.send(Command.MULTI);
        kept.move(to);
        execute(open);
    }

    @Override
    public void stop() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
