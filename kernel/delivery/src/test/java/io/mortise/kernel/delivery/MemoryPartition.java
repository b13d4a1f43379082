// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchRewriter;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.testing.stubs.FetchedBatchesStub;
import io.mortise.spi.testing.stubs.PartitionStub;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * A partition in memory whose batches become durable a little later, and which can crash. A write
 * that fails does what it does to a real one: completions fail in order, what was not durable is
 * cut, appends and reads are refused, the topic has no leader, and the next epoch begins later.
 */
public final class MemoryPartition implements PartitionStub {
    private final Topic topic;
    private final int index;
    private final Scheduler scheduler;
    private final Runnable changed;
    private final List<byte[]> batches = new ArrayList<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<Listening> listeners = new ArrayList<>();
    private final List<Runnable> capacity = new ArrayList<>();
    private long start;
    private long end;
    private long durable;
    private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
    private int epoch;
    private int forces;
    private boolean forcing;
    private boolean recovering;
    private boolean led = true;
    private long damagedFrom;
    private long damagedTo;

    /** The next write fails. */
    public boolean failing;

    /** From a failed write to the next epoch. */
    long reopenNanos = 1_000_000;

    /** So many reads that are not answered from memory fail as on a broken disk. */
    int failingReads;

    /** Runs when a batch can be read, but who appended it does not know yet. */
    public Runnable appended = () -> {};

    /** Of all batches that were read, and as often as they were. */
    public long readBytes;

    public boolean full;
    public boolean cold;
    public long forceNanos = 1_000_000;
    public long readNanos = 100_000;

    private final List<Hold> holds = new ArrayList<>();

    /** Someone's need, as the real partition keeps it. */
    private final class Hold implements RetentionHold {
        private final Holder holder;
        private long needed;
        private boolean asked;

        Hold(long needed, Holder holder) {
            this.needed = needed;
            this.holder = holder;
        }

        void rescue(long to) {
            if (!asked) {
                asked = true;
                scheduler.execute(
                        () ->
                                holder.leaves(MemoryPartition.this, needed, to)
                                        .thenRun(
                                                () -> {
                                                    asked = false;
                                                    moveTo(to);
                                                }));
            }
        }

        @Override
        public void moveTo(long offset) {
            needed = Math.max(needed, offset);
        }

        @Override
        public void close() {
            holds.remove(this);
        }
    }

    private record Waiting(long end, Executor executor, AppendCallback callback) {}

    private record Listening(Executor executor, AdvanceListener listener) {}

    /**
     * @param changed the topic is to be announced
     */
    MemoryPartition(Topic topic, int index, Scheduler scheduler, Runnable changed) {
        this.changed = changed;
        this.topic = topic;
        this.index = index;
        this.scheduler = scheduler;
        epochStarts.put(0, 0L);
    }

    /** Forgets what was not durable, and everyone who waited; the next epoch begins. */
    void crash() {
        cut();
        listeners.clear();
        holds.clear();
        failing = false;
        lead();
    }

    /** Nobody can read these offsets any more, which are those of whole batches. */
    public void damage(long from, long to) {
        damagedFrom = from;
        damagedTo = to;
    }

    @Override
    public long maxTimestampMillis() {
        return batches.stream()
                .mapToLong(it -> BatchFormat.maxTimestamp(Unpooled.wrappedBuffer(it), 0))
                .max()
                .orElse(-1);
    }

    private boolean damaged(long offset) {
        return offset >= damagedFrom && offset < damagedTo;
    }

    @Override
    public long readableAfter(long offset) {
        return damaged(offset) ? damagedTo : -1;
    }

    /** Loses the batches that go beyond {@code offset}, though they were visible. */
    public void loseEnd(long offset) {
        durable = start;
        for (byte[] batch : batches) {
            durable = next(batch) <= offset ? Math.max(durable, next(batch)) : durable;
        }
        cut();
        lead();
        tell();
    }

    private void cut() {
        while (!batches.isEmpty() && next(batches.getLast()) > durable) {
            batches.removeLast();
        }
        end = durable;
        waiting.clear();
        capacity.clear();
        forcing = false;
        forces++;
        full = false;
    }

    void lead() {
        epoch++;
        begin();
        recovering = false;
        led = true;
    }

    /** An epoch that wrote nothing is forgotten. */
    private void begin() {
        epochStarts.values().removeIf(from -> from >= end);
        epochStarts.put(epoch, end);
    }

    /** Whether this node leads it and says so. */
    boolean led() {
        return led;
    }

    /** A write fails; it leads no more until {@link #reopenNanos} later. */
    public void failWrite() {
        if (recovering) {
            return;
        }
        List<Waiting> failed = List.copyOf(waiting);
        List<Runnable> room = List.copyOf(capacity);
        failing = false;
        recovering = true;
        cut();
        room.forEach(Runnable::run);
        Refusal refusal = unavailable();
        for (Waiting each : failed) {
            each.executor.execute(() -> each.callback.completed(refusal));
        }
        tell();
        scheduler.execute(this::lost);
    }

    private static Refusal unavailable() {
        return new Refusal(Reason.STORAGE_UNAVAILABLE, "the disk failed");
    }

    private void lost() {
        led = false;
        changed.run();
        scheduler.schedule(
                () -> {
                    lead();
                    tell();
                    changed.run();
                },
                reopenNanos);
    }

    /** Takes the batch that begins at {@code offset}, as compaction does. */
    public void compactAway(long offset) {
        batches.removeIf(batch -> base(batch) == offset);
    }

    /** Leaves the last record of each key of what is durable, as key compaction does. */
    public void compactKeys() {
        Map<String, Long> last = new HashMap<>();
        long before = durable;
        for (byte[] batch : batches) {
            if (next(batch) <= before) {
                eachRecord(batch, (key, cursor) -> last.put(key, cursor.offset()));
            }
        }
        batches.replaceAll(batch -> next(batch) <= before ? compacted(batch, last) : batch);
    }

    private static byte[] compacted(byte[] batch, Map<String, Long> last) {
        BatchRewriter rewriter = new BatchRewriter();
        rewriter.begin(Unpooled.wrappedBuffer(batch), 0, BatchRewriter.NO_HORIZON);
        eachRecord(
                batch,
                (key, cursor) -> {
                    if (last.getOrDefault(key, -1L) == cursor.offset()) {
                        rewriter.keep(cursor);
                    }
                });
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(rewriter.finish()));
    }

    private static void eachRecord(byte[] batch, BiConsumer<String, RecordCursor> visitor) {
        RecordCursor cursor = new RecordCursor();
        ByteBuf bytes = Unpooled.wrappedBuffer(batch);
        cursor.reset(bytes, 0);
        while (cursor.next()) {
            String key = bytes.toString(cursor.keyIndex(), cursor.keyLength(), UTF_8);
            visitor.accept(key, cursor);
        }
    }

    /** How many records there are that are no tombstones. */
    public int valueCount() {
        int[] count = {0};
        batches.forEach(
                batch ->
                        eachRecord(
                                batch,
                                (key, cursor) -> count[0] += cursor.valueLength() < 0 ? 0 : 1));
        return count[0];
    }

    public void makeRoom() {
        full = false;
        List<Runnable> tasks = List.copyOf(capacity);
        capacity.clear();
        tasks.forEach(Runnable::run);
    }

    private static long base(byte[] batch) {
        return BatchFormat.baseOffset(Unpooled.wrappedBuffer(batch), 0);
    }

    private static long next(byte[] batch) {
        return BatchFormat.nextOffset(Unpooled.wrappedBuffer(batch), 0);
    }

    @Override
    public Topic topic() {
        return topic;
    }

    @Override
    public int index() {
        return index;
    }

    @Override
    public LogId logId() {
        return new LogId(topic.tenant(), topic.id(), index, 0);
    }

    @Override
    public int leaderEpoch() {
        return epoch;
    }

    @Override
    public long logStartOffset() {
        return start;
    }

    @Override
    public long highWatermark() {
        return durable;
    }

    @Override
    public long logEndOffset() {
        return end;
    }

    @Override
    public boolean append(
            ByteBuf bytes,
            int expectedLeaderEpoch,
            Origin origin,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback,
            Placement placement) {
        if (recovering) {
            return placement.refused(unavailable());
        }
        if (expectedLeaderEpoch != -1 && expectedLeaderEpoch != epoch) {
            return placement.refused(new Refusal(Reason.FENCED_EPOCH, "epoch is " + epoch));
        }
        if (full) {
            return placement.refused(new Refusal(Reason.BUSY, "full"));
        }
        long base = end;
        byte[] copy = ByteBufUtil.getBytes(bytes);
        BatchFormat.stamp(Unpooled.wrappedBuffer(copy), 0, base, 0);
        batches.add(copy);
        end = next(copy);
        if (callback != null && level == AckLevel.DURABLE) {
            waiting.add(new Waiting(end, executor, callback));
        } else if (callback != null) {
            executor.execute(() -> callback.completed(null));
        }
        if (!forcing) {
            forcing = true;
            int number = ++forces;
            scheduler.schedule(() -> force(number), forceNanos);
        }
        tell();
        appended.run();
        return placement.placed(base, end, -1, epoch);
    }

    @Override
    public AppendResult endTransaction(
            TransactionEnd ending,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback) {
        long producerId = ending.producerId();
        ByteBuf marker =
                new TransactionMarker(producerId, ending.producerEpoch(), ending.commit(), 0)
                        .batch(1);
        if (ending.commit()) {
            TransactionMarker.stampFirstOffset(marker, open(end).getOrDefault(producerId, -1L));
        }
        return append(marker, expectedLeaderEpoch, Origin.BROKER, level, executor, callback);
    }

    /** Where the transactions began that have no marker below an offset, by producer. */
    private Map<Long, Long> open(long below) {
        Map<Long, Long> open = new HashMap<>();
        for (byte[] batch : batches) {
            ByteBuf bytes = Unpooled.wrappedBuffer(batch);
            if (BatchFormat.transactional(bytes, 0) && base(batch) < below) {
                if (BatchFormat.control(bytes, 0)) {
                    open.remove(BatchFormat.producerId(bytes, 0));
                } else {
                    open.putIfAbsent(BatchFormat.producerId(bytes, 0), base(batch));
                }
            }
        }
        return open;
    }

    /** Reads with {@code STABLE} do not stop there, and nothing tells what was aborted. */
    @Override
    public long lastStableOffset() {
        return open(durable).values().stream().reduce(durable, Math::min);
    }

    private void force(int number) {
        if (number != forces) {
            return; // the write failed meanwhile
        }
        if (failing) {
            failWrite();
            return;
        }
        forcing = false;
        durable = end;
        for (Waiting each : waiting) {
            each.executor.execute(() -> each.callback.completed(null));
        }
        waiting.clear();
        tell();
    }

    private void tell() {
        for (Listening each : listeners) {
            each.executor.execute(() -> each.listener.advanced(this));
        }
    }

    @Override
    public void onCapacity(Executor executor, Runnable task) {
        capacity.add(() -> executor.execute(task));
    }

    @Override
    public @Nullable FetchedBatches readCached(long offset, int maxBytes, Visibility visibility) {
        return cold || recovering || damaged(offset) ? null : slice(offset, maxBytes, visibility);
    }

    private FetchedBatches slice(long offset, int maxBytes, Visibility visibility) {
        long visible = visibility == Visibility.SEQUENCED ? end : durable;
        List<FetchedBatches.Part> parts = new ArrayList<>();
        long base = offset;
        long next = offset;
        int size = 0;
        for (byte[] batch : batches) {
            boolean wanted = next(batch) > offset && next(batch) <= visible;
            if (wanted && damaged(base(batch))) {
                break;
            }
            if (wanted && (parts.isEmpty() || size + batch.length <= maxBytes)) {
                base = parts.isEmpty() ? base(batch) : base;
                parts.add(new FetchedBatches.Memory(Unpooled.wrappedBuffer(batch)));
                next = next(batch);
                size += batch.length;
            } else if (wanted) {
                break;
            }
        }
        readBytes += size;
        return new Slice(base, next, size, List.copyOf(parts));
    }

    private record Slice(
            long baseOffset, long nextOffset, int sizeInBytes, List<FetchedBatches.Part> parts)
            implements FetchedBatchesStub {
        @Override
        public void close() {}
    }

    @Override
    public void read(
            long offset,
            int maxBytes,
            Visibility visibility,
            Executor executor,
            ReadCallback callback) {
        scheduler.schedule(
                () -> {
                    Refusal refusal = readRefusal(offset);
                    FetchedBatches batches =
                            refusal == null ? slice(offset, maxBytes, visibility) : null;
                    executor.execute(() -> callback.completed(batches, refusal));
                },
                readNanos);
    }

    private @Nullable Refusal readRefusal(long offset) {
        if (recovering) {
            return unavailable();
        }
        if (damaged(offset)) {
            return new Refusal(Reason.CORRUPT, offset + " is damaged");
        }
        if (failingReads > 0) {
            failingReads--;
            return new Refusal(Reason.STORAGE_FAILED, "Input/output error");
        }
        return offset < start || offset > end
                ? new Refusal(Reason.OFFSET_OUT_OF_RANGE, offset + " is not in the log")
                : null;
    }

    @Override
    public void offsetForTimestamp(long millis, Executor executor, TimestampCallback callback) {
        var cursor = new RecordCursor();
        for (byte[] batch : batches) {
            cursor.reset(Unpooled.wrappedBuffer(batch), 0);
            while (cursor.next()) {
                if (cursor.offset() >= start && cursor.timestampMillis() >= millis) {
                    executor.execute(
                            () ->
                                    callback.completed(
                                            cursor.offset(),
                                            cursor.timestampMillis(),
                                            epoch,
                                            null));
                    return;
                }
            }
        }
        executor.execute(() -> callback.completed(-1, -1, -1, null));
    }

    @Override
    public void offsetOfMaxTimestamp(Executor executor, TimestampCallback callback) {
        throw new UnsupportedOperationException();
    }

    @Override
    public EpochEnd endOffsetOf(int leaderEpoch) {
        if (leaderEpoch < 0 || leaderEpoch > epoch) {
            return new EpochEnd(-1, -1);
        }
        Integer known = epochStarts.floorKey(leaderEpoch);
        Map.Entry<Integer, Long> next = epochStarts.higherEntry(leaderEpoch);
        return new EpochEnd(
                known == null ? leaderEpoch : known, next == null ? end : next.getValue());
    }

    @Override
    public void advanceStart(long offset, Executor executor, AppendCallback callback) {
        start = Math.max(start, offset);
        batches.removeIf(batch -> next(batch) <= start);
        executor.execute(() -> callback.completed(null));
    }

    @Override
    public Registration onAdvance(
            Visibility visibility, Executor executor, AdvanceListener listener) {
        Listening each = new Listening(executor, listener);
        listeners.add(each);
        return () -> listeners.remove(each);
    }

    @Override
    public RetentionHold hold(
            long offset, RetentionHold.Policy policy, RetentionHold.Holder holder) {
        Hold hold = new Hold(offset, holder);
        holds.add(hold);
        return hold;
    }

    /** Retention wants to go to an offset, and goes as far as it is let. */
    public void retain(long offset) {
        long wanted = Math.min(offset, durable);
        long allowed = wanted;
        for (Hold hold : holds) {
            if (hold.needed < wanted) {
                allowed = Math.min(allowed, hold.needed);
                hold.rescue(wanted);
            }
        }
        if (allowed > start) {
            start = allowed;
            batches.removeIf(batch -> next(batch) <= start);
            tell();
        }
    }

    int batchCount() {
        return batches.size();
    }
}
