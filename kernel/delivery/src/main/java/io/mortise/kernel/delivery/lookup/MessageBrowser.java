// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.lookup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.BrowsedMessage;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.delivery.read.BlockingCursor;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads the partitions of a topic for administrators and tools, and returns results of bounded
 * size. Messages are in timestamp order to the extent that each partition is. No state is kept
 * between calls. Thread-safe; the methods block and must not be called on an event loop.
 */
public final class MessageBrowser implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MessageBrowser.class);
    private static final int FETCH_BYTES = 256 << 10;

    /** The number of bytes to request for each message that is read by offset. */
    private static final long PICK_BYTES = 1024;

    /** The maximum number of bytes scanned for one result, whether they match or not. */
    private static final long MAX_SCANNED_BYTES = 64 << 20;

    /** The maximum number of bytes buffered for one result, plus one message for each partition. */
    private static final long MAX_HELD_BYTES = 16 << 20;

    /**
     * The maximum number of waiting requests. It is below the limit on concurrent requests, so that
     * other requests are still served.
     */
    private static final int MAX_WAITING = 16;

    private final Clock clock;
    private final Scheduler scheduler;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);
    private final CompletableFuture<Void> closing = new CompletableFuture<>();

    public MessageBrowser(DeliveryServices services) {
        this.clock = services.clock();
        this.scheduler = services.scheduler();
    }

    /**
     * A search for messages.
     *
     * @param partitions the partitions to read, all of one topic
     * @param wanted selects the messages to return
     * @param messages the maximum number of messages
     * @param bytes the maximum total size of the values; the first message is returned regardless
     *     of its size
     */
    public record Query(
            List<Partition> partitions, Predicate<Match> wanted, int messages, int bytes) {
        public Query {
            partitions = List.copyOf(partitions);
        }
    }

    /** The properties of a message that a query can test. */
    public interface Match {
        String address();

        /** Returns the record key, or null if there is none. */
        byte @Nullable [] key();

        /**
         * Returns true if the bytes occur in the key, the value, or the name or value of a header.
         */
        boolean contains(byte[] bytes);
    }

    /**
     * The result of a query.
     *
     * @param next the next offset to read, by partition
     * @param end true if the end of all partitions was reached
     * @param partial true if a search for the newest messages reached the scan limit before it
     *     found the requested number
     */
    public record Found(
            List<BrowsedMessage> messages,
            SortedMap<Integer, Long> next,
            boolean end,
            boolean partial) {
        public Found {
            messages = List.copyOf(messages);
        }
    }

    /**
     * Reads messages starting at {@code positions}.
     *
     * @param positions the start offsets by partition; a partition without an entry starts at its
     *     end
     */
    public Found read(Query query, SortedMap<Integer, Long> positions) {
        return new Reading(query, positions).run();
    }

    /** Finds the newest messages; {@link Found#next} is the end of each partition. */
    public Found newest(Query query) {
        return new Newest(query).run();
    }

    /** Receives the messages that were read by offset. */
    @FunctionalInterface
    public interface Picked {
        /**
         * Receives one message.
         *
         * @param stored a borrowed view of the same message
         * @return true to continue
         */
        boolean message(BrowsedMessage message, RecordView stored);
    }

    /**
     * Passes the messages at the given offsets to {@code picked}, if the log still contains them.
     *
     * @param offsets the offsets, which are visited in ascending order
     * @return false if {@code picked} ended the iteration
     */
    public boolean pick(Partition partition, List<Long> offsets, Picked picked) {
        var left = new TreeSet<>(offsets);
        long end = partition.lastStableOffset();
        var steps =
                new Steps(partition, 0, end, Math.clamp(PICK_BYTES * left.size(), 1, FETCH_BYTES));
        boolean[] goesOn = {true};
        for (Long next = left.ceiling(0L);
                goesOn[0] && next != null && next < end;
                next = left.ceiling(steps.position())) {
            steps.skipTo(next);
            steps.step(
                    record -> {
                        if (goesOn[0] && left.remove(record.offset())) {
                            goesOn[0] = picked.message(record.browsed(partition.index()), record);
                        }
                        return goesOn[0] && !left.isEmpty();
                    });
        }
        return goesOn[0];
    }

    /**
     * R, for each partition, the offset of the first record at or after the timestamp, or the end
     * offset if there is none.
     */
    public static SortedMap<Integer, Long> at(List<Partition> partitions, long timestampMillis) {
        SortedMap<Integer, Long> positions = new TreeMap<>();
        for (Partition partition : partitions) {
            var found = new CompletableFuture<Long>();
            partition.offsetForTimestamp(
                    timestampMillis,
                    Runnable::run,
                    (offset, time, epoch, refusal) -> {
                        if (refusal == null) {
                            found.complete(offset);
                        } else {
                            found.completeExceptionally(new RefusedException(refusal));
                        }
                    });
            long offset = found.join();
            positions.put(partition.index(), offset < 0 ? partition.lastStableOffset() : offset);
        }
        return positions;
    }

    /**
     * Reads as {@link #read} does, but waits up to {@code nanos} for a message if none is
     * available.
     *
     * @param idle runs each wait; no message is buffered during a wait
     */
    public Found follow(
            Query query, SortedMap<Integer, Long> positions, long nanos, Consumer<Runnable> idle) {
        Found found = read(query, positions);
        if (!found.messages().isEmpty() || nanos <= 0 || !waiting.tryAcquire()) {
            return found;
        }
        var over = new CompletableFuture<Void>();
        try (var timeout = scheduler.schedule(() -> over.complete(null), nanos)) {
            LOG.trace("Waiting for messages: {}", timeout);
            while (found.messages().isEmpty()
                    && found.end()
                    && !over.isDone()
                    && !closing.isDone()) {
                SortedMap<Integer, Long> next = found.next();
                idle.accept(() -> await(query.partitions(), next, over));
                found = read(query, next);
            }
            return found;
        } finally {
            waiting.release();
        }
    }

    /**
     * Waits until a partition has records after its position, the timeout expires or the browser
     * closes.
     */
    private void await(
            List<Partition> partitions,
            SortedMap<Integer, Long> positions,
            CompletableFuture<Void> over) {
        var news = new CompletableFuture<Void>();
        List<Registration> listening = new ArrayList<>();
        try {
            for (Partition partition : partitions) {
                long position = positions.getOrDefault(partition.index(), Long.MAX_VALUE);
                listening.add(
                        partition.onAdvance(
                                Visibility.COMMITTED,
                                Runnable::run,
                                moved -> {
                                    if (moved.lastStableOffset() > position) {
                                        news.complete(null);
                                    }
                                }));
                if (partition.lastStableOffset() > position) {
                    news.complete(null);
                }
            }
            CompletableFuture.anyOf(news, over, closing).join();
        } finally {
            listening.forEach(Registration::close);
        }
    }

    /** Ends all waits because the broker is stopping. */
    @Override
    public void close() {
        closing.complete(null);
    }

    /** Reads one partition step by step for one query. */
    private final class Steps {
        private final BatchWalk.Source source;
        private final BatchWalk walk = new BatchWalk();
        private final BlockingCursor cursor;
        private final long end;

        Steps(Partition partition, long from, long end) {
            this(partition, from, end, FETCH_BYTES);
        }

        Steps(Partition partition, long from, long end, int fetchBytes) {
            this.source = new BatchWalk.Source(partition);
            this.cursor =
                    new BlockingCursor(partition, scheduler, from, fetchBytes, (gone, to) -> {});
            this.end = end;
        }

        long position() {
            return cursor.position();
        }

        void skipTo(long offset) {
            cursor.moveTo(offset);
        }

        /**
         * Performs one read and passes its records to the visitor.
         *
         * @return the number of bytes read
         */
        long step(BatchWalk.Visitor visitor) {
            try (FetchedBatches batches = cursor.read()) {
                boolean cut = batches.sizeInBytes() == 0; // the log was truncated after a failure
                cursor.moveTo(
                        cut
                                ? end
                                : walk.walk(
                                        batches,
                                        source,
                                        cursor.position(),
                                        clock.wallMillis(),
                                        visitor));
                return batches.sizeInBytes();
            }
        }
    }

    /** Exposes a record to a query's predicate, and decodes fields on demand. */
    private record Seen(RecordView record) implements Match {
        @Override
        public String address() {
            return record.address().toString();
        }

        @Override
        public byte @Nullable [] key() {
            return record.keyOrNull();
        }

        @Override
        public boolean contains(byte[] bytes) {
            ByteBuf wanted = Unpooled.wrappedBuffer(bytes);
            if (in(record.payload(), wanted) || in(Unpooled.wrappedBuffer(record.key()), wanted)) {
                return true;
            }
            for (Header header : record.headers()) {
                if (in(Unpooled.wrappedBuffer(header.value()), wanted)
                        || in(Unpooled.wrappedBuffer(header.name().getBytes(UTF_8)), wanted)) {
                    return true;
                }
            }
            return false;
        }

        private static boolean in(ByteBuf text, ByteBuf wanted) {
            return ByteBufUtil.indexOf(wanted, text) >= 0;
        }
    }

    /** The read state of one partition, with the matches that are not yet in the result. */
    private final class PartitionScan {
        private final int partition;
        private final Steps steps;
        private final long end;
        private final ArrayDeque<BrowsedMessage> found = new ArrayDeque<>();

        PartitionScan(Partition partition, long from, long end) {
            this.partition = partition.index();
            this.steps = new Steps(partition, Math.min(from, end), end);
            this.end = end;
        }

        boolean exhausted() {
            return found.isEmpty() && steps.position() >= end;
        }

        long next() {
            return found.isEmpty() ? steps.position() : found.getFirst().offset();
        }
    }

    /** Merges the partitions by timestamp, reading each only as far as the result requires. */
    private final class Reading {
        private final Query query;
        private final List<PartitionScan> partitionScans = new ArrayList<>();
        private final int share;
        private long scanned;
        private long held;

        Reading(Query query, SortedMap<Integer, Long> positions) {
            SortedMap<Integer, Long> ends = ends(query.partitions());
            this.query = query;
            int count = Math.max(1, query.partitions().size());
            this.share = Math.max(1, Math.ceilDiv(query.messages(), count));
            for (Partition partition : query.partitions()) {
                long end = ends.getOrDefault(partition.index(), 0L);
                long from = positions.getOrDefault(partition.index(), end);
                partitionScans.add(new PartitionScan(partition, from, end));
            }
        }

        Found run() {
            List<BrowsedMessage> answer = new ArrayList<>();
            long bytes = 0;
            PartitionScan next = earliest();
            while (next != null && answer.size() < query.messages()) {
                int size = next.found.getFirst().size();
                if (!answer.isEmpty() && bytes + size > query.bytes()) {
                    break;
                }
                bytes += size;
                answer.add(next.found.removeFirst());
                next = earliest();
            }
            SortedMap<Integer, Long> positions = new TreeMap<>();
            boolean end = true;
            for (PartitionScan lane : partitionScans) {
                positions.put(lane.partition, lane.next());
                end &= lane.exhausted();
            }
            return new Found(answer, positions, end, false);
        }

        /**
         * Returns the partition with the earliest next message, or null if there is none within the
         * limits of one result.
         */
        private @Nullable PartitionScan earliest() {
            PartitionScan earliest = null;
            for (PartitionScan lane : partitionScans) {
                if (lane.found.isEmpty() && held < MAX_HELD_BYTES) {
                    fill(lane);
                }
                if (!lane.found.isEmpty() && (earliest == null || time(lane) < time(earliest))) {
                    earliest = lane;
                }
            }
            return earliest;
        }

        private static long time(PartitionScan lane) {
            return lane.found.getFirst().timestampMillis();
        }

        private void fill(PartitionScan lane) {
            while (lane.found.isEmpty()
                    && lane.steps.position() < lane.end
                    && scanned < MAX_SCANNED_BYTES) {
                scanned += lane.steps.step(record -> take(lane, record));
            }
        }

        private boolean take(PartitionScan lane, RecordView record) {
            if (record.offset() >= lane.end
                    || lane.found.size() >= share
                    || !lane.found.isEmpty() && held > MAX_HELD_BYTES) {
                return false;
            }
            if (query.wanted().test(new Seen(record))) {
                BrowsedMessage message = record.browsed(lane.partition);
                held += message.size();
                lane.found.add(message);
            }
            return true;
        }
    }

    private static SortedMap<Integer, Long> ends(List<Partition> partitions) {
        SortedMap<Integer, Long> ends = new TreeMap<>();
        partitions.forEach(it -> ends.put(it.index(), it.lastStableOffset()));
        return ends;
    }

    /** The location and size of a message, without its content. */
    private record Place(Partition partition, long offset, long timestampMillis, int size) {}

    /** Searches backwards from the end of each partition, in steps of increasing size. */
    private final class Newest {
        private static final int FIRST_STEP = 64;

        private final Query query;
        private final SortedMap<Integer, Long> ends;
        private long scanned;
        private boolean gaveUp;

        Newest(Query query) {
            this.query = query;
            this.ends = ends(query.partitions());
        }

        Found run() {
            List<ArrayDeque<Place>> places = new ArrayList<>();
            for (Partition partition : query.partitions()) {
                places.add(places(partition));
            }
            List<Place> chosen = new ArrayList<>();
            long bytes = 0;
            int newest = newest(places);
            while (newest >= 0 && chosen.size() < query.messages()) {
                Place place = places.get(newest).removeLast();
                bytes += place.size();
                if (!chosen.isEmpty() && bytes > query.bytes()) {
                    break;
                }
                chosen.add(place);
                newest = newest(places);
            }
            return new Found(messagesAt(chosen.reversed()), ends, true, gaveUp);
        }

        /** Reads only the chosen messages, because the matches of a search may be far apart. */
        private List<BrowsedMessage> messagesAt(List<Place> chosen) {
            Map<Partition, List<Long>> offsets = new HashMap<>();
            chosen.forEach(
                    it ->
                            offsets.computeIfAbsent(it.partition(), _ -> new ArrayList<>())
                                    .add(it.offset()));
            Map<Partition, Map<Long, BrowsedMessage>> read = new HashMap<>();
            offsets.forEach(
                    (partition, wanted) -> {
                        Map<Long, BrowsedMessage> found = new HashMap<>();
                        pick(
                                partition,
                                wanted,
                                (message, _) -> {
                                    found.put(message.offset(), message);
                                    return true;
                                });
                        read.put(partition, found);
                    });
            return chosen.stream()
                    .map(it -> read.getOrDefault(it.partition(), Map.of()).get(it.offset()))
                    .filter(Objects::nonNull)
                    .toList();
        }

        private static int newest(List<ArrayDeque<Place>> places) {
            int newest = -1;
            for (int i = 0; i < places.size(); i++) {
                Place last = places.get(i).peekLast();
                if (last != null
                        && (newest < 0
                                || last.timestampMillis()
                                        >= places.get(newest).getLast().timestampMillis())) {
                    newest = i;
                }
            }
            return newest;
        }

        /** Returns the locations of the newest matches in one partition, oldest first. */
        private ArrayDeque<Place> places(Partition partition) {
            var places = new ArrayDeque<Place>();
            long start = partition.logStartOffset();
            long upper = ends.getOrDefault(partition.index(), 0L);
            long step = Math.max(FIRST_STEP, query.messages());
            while (upper > start
                    && places.size() < query.messages()
                    && scanned < MAX_SCANNED_BYTES) {
                long lower = Math.max(start, upper - step);
                List<Place> earlier = between(partition, lower, upper);
                for (int i = earlier.size() - 1; i >= 0 && places.size() < query.messages(); i--) {
                    places.addFirst(earlier.get(i));
                }
                upper = lower;
                step *= 4;
            }
            gaveUp |= upper > start && places.size() < query.messages();
            return places;
        }

        private List<Place> between(Partition partition, long lower, long upper) {
            List<Place> places = new ArrayList<>();
            var steps = new Steps(partition, lower, upper);
            boolean[] over = new boolean[1];
            while (!over[0] && steps.position() < upper) {
                scanned +=
                        steps.step(
                                record -> {
                                    over[0] = record.offset() >= upper;
                                    if (!over[0] && query.wanted().test(new Seen(record))) {
                                        places.add(
                                                new Place(
                                                        partition,
                                                        record.offset(),
                                                        record.timestampMillis(),
                                                        record.payloadBytes()));
                                    }
                                    return !over[0];
                                });
            }
            return places;
        }
    }
}
