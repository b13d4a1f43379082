// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.feed.CatchUpReader;
import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.SubscriberFilter;
import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.loop.DeliveryLoops;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Origin;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.VolatileFileLayer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** One partition of topic {@code t}, and subscribers that come back to it. One thread. */
final class CatchUpWorld {
    final FakeClock clock = new FakeClock();
    final FakeScheduler scheduler = new FakeScheduler(clock);
    final MemoryTopics topics = new MemoryTopics(scheduler);
    final VolatileFileLayer files = new VolatileFileLayer();
    final MemoryPartition partition = topics.add("t", 1).partitions().getFirst();
    TestMetrics metrics = new TestMetrics();
    private DeliveryLoop loop = start();

    private DeliveryLoop start() {
        Postings postings = new Postings(topics, scheduler, files, metrics);
        var services =
                new DeliveryServices(
                        topics,
                        new OpenSecurity(),
                        clock,
                        scheduler,
                        UnpooledByteBufAllocator.DEFAULT,
                        postings);
        var turn = new LoopTurn(scheduler::execute, UnpooledByteBufAllocator.DEFAULT);
        return new DeliveryLoops(services).delivery(TenantId.DEFAULT, turn);
    }

    /** The process ends and begins again; the log keeps what lies below {@code end}. */
    void restart(long end) {
        scheduler.clear();
        files.crash();
        partition.loseEnd(end);
        topics.crash();
        metrics = new TestMetrics();
        loop = start();
    }

    /** Appends a batch with these keys, each record's value being its key and a number. */
    void append(List<String> keys, int number) {
        append(batchOf(keys, number));
    }

    static ByteBuf batchOf(List<String> keys, int number) {
        ByteBuf batch = Unpooled.buffer();
        BatchBuilder builder = new BatchBuilder();
        builder.begin(batch);
        for (String key : keys) {
            builder.append(
                    1,
                    Unpooled.copiedBuffer(key, UTF_8),
                    Unpooled.copiedBuffer(key + " " + number, UTF_8),
                    Unpooled.EMPTY_BUFFER,
                    0);
        }
        builder.finish();
        return batch;
    }

    void append(ByteBuf batch) {
        partition.append(batch, -1, Origin.BROKER, AckLevel.DURABLE, scheduler::execute, null);
        run(20);
    }

    void run(long millis) {
        scheduler.advanceNanos(millis * 1_000_000);
    }

    /** What somebody gets who reads it all. */
    List<String> scan(long from, List<String> filters) {
        List<String> found = new ArrayList<>();
        boolean cold = partition.cold;
        partition.cold = false;
        long next = Math.max(from, partition.logStartOffset());
        RecordCursor cursor = new RecordCursor();
        while (next < partition.highWatermark()) {
            FetchedBatches batches = partition.readCached(next, 1, Visibility.COMMITTED);
            if (batches == null || batches.sizeInBytes() == 0) {
                break;
            }
            ByteBuf bytes = ((FetchedBatches.Memory) batches.parts().getFirst()).bytes();
            cursor.reset(bytes, bytes.readerIndex());
            while (cursor.next()) {
                String key = bytes.toString(cursor.keyIndex(), cursor.keyLength(), UTF_8);
                String address = key.contains("+") ? "t" : "t/" + key;
                boolean wanted = filters.stream().anyMatch(it -> FilterText.matches(it, address));
                if (cursor.offset() >= next && wanted) {
                    String value = bytes.toString(cursor.valueIndex(), cursor.valueLength(), UTF_8);
                    found.add(cursor.offset() + " " + value);
                }
            }
            next = batches.nextOffset();
        }
        partition.cold = cold;
        return found;
    }

    /** A subscriber that was away since {@code from}. */
    Sleeper wake(long from, List<String> filters) {
        return wake(LogPosition.at(from), filters);
    }

    /** The same from anywhere. */
    Sleeper wake(LogPosition from, List<String> filters) {
        Sleeper sleeper = new Sleeper(filters);
        sleeper.begin(from);
        return sleeper;
    }

    /** Reads what it missed, and is live then. */
    final class Sleeper implements CatchUpReader.Receiver {
        final List<String> got = new ArrayList<>();
        long missed;

        /** The number of messages after which it refuses further ones. */
        int maxMessages = Integer.MAX_VALUE;

        private final DeliveryLoop home = loop;
        private final List<SubscriberFilter> bounds = new ArrayList<>();
        private final List<String> filters;
        private @Nullable CatchUpReader reader;

        Sleeper(List<String> filters) {
            this.filters = filters;
        }

        void begin(LogPosition from) {
            home.join(this);
            filters.forEach(this::subscribe);
            List<Feed> feeds = new ArrayList<>();
            home.feeds().addMatching(new AddressFilter("t/#"), feeds);
            reader = new CatchUpReader(this, feeds.getFirst(), from, 0);
            proceed();
        }

        void subscribe(String filter) {
            bounds.add(home.subscribe(this, new AddressFilter(filter)));
        }

        boolean done() {
            return reader == null;
        }

        void end() {
            bounds.forEach(home::unsubscribe);
            bounds.clear();
            home.leave(this);
        }

        @Override
        public boolean readsInOrder(Feed feed) {
            return false;
        }

        @Override
        public void proceed() {
            scheduler.execute(this::step);
        }

        private void step() {
            CatchUpReader reading = reader;
            if (reading == null) {
                return;
            }
            home.beginRun();
            boolean more = reading.step();
            home.endRun();
            if (reading.caughtUp()) {
                reading.end();
                reader = null;
            } else if (more) {
                proceed();
            }
        }

        @Override
        public CatchUpReader.Outcome take(CatchUpReader at, RecordView record, Target target) {
            if (got.size() >= maxMessages) {
                return CatchUpReader.Outcome.WAIT;
            }
            got.add(record.offset() + " " + record.payload().toString(UTF_8));
            return CatchUpReader.Outcome.DONE;
        }

        @Override
        public void onOffsetsLost(long offsets) {
            missed += offsets;
        }

        @Override
        public boolean keepsPosition() {
            return true;
        }

        @Override
        public void offer(Feed feed, RecordView record, Target target, boolean early) {
            if (reader == null) {
                got.add(record.offset() + " " + record.payload().toString(UTF_8));
            } else {
                proceed();
            }
        }

        @Override
        public void detach(Feed feed, RecordView record) {
            throw new AssertionError("no partition stalls in this world");
        }

        @Override
        public void opened(Feed feed) {}

        @Override
        public void lost(Feed feed, long offsets) {
            missed += reader == null ? offsets : 0;
        }

        @Override
        public void flush() {}
    }
}
