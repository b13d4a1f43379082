// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.Durability;
import io.mortise.spi.storage.ImmediateReads;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.ModelLog.Replaced;
import io.mortise.spi.testing.SimulatedFileLayer.Trouble;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * A model-based test that applies random operations to a storage engine and compares the engine
 * with a model of the expected contents. The operations include appends of all sizes and durability
 * levels, flush and force rounds, truncation, retention, deletion, durability changes and
 * background work. Disk failures, process kills and power losses can interrupt any of them.
 *
 * <p>After each step, the engine must hold, in order, all data that was acknowledged at the log's
 * durability level, and no data that was never appended. A violation throws an {@link
 * AssertionError} that names the seed and the step.
 */
public final class LogModel {
    private static final int LOGS = 6;

    private final EngineHarness harness;
    private final Random random;
    private final long seed;
    private final List<ModelLog> logs = new ArrayList<>();
    private @Nullable StorageEngine engine;
    private int epoch = 1;
    private int step;
    private String doing = "open";
    private boolean faulty;
    private @Nullable SimulatedFileLayer troubled;

    /** The durability levels to use, strongest first. */
    private List<Durability> levels = List.of(Durability.DISK, Durability.OS, Durability.MEMORY);

    /** Creates a model with no logs in the engine yet. */
    public LogModel(EngineHarness harness, long seed) {
        this.harness = harness;
        this.seed = seed;
        random = new Random(seed);
        for (int i = 0; i < LOGS; i++) {
            logs.add(new ModelLog(i));
        }
    }

    /** Enables occasional failures of individual disk operations. */
    public LogModel faulty() {
        faulty = true;
        return this;
    }

    /** Restricts the logs to the given durability levels, which are those the engine declares. */
    public LogModel levels(Set<Durability> declared) {
        levels = declared.stream().sorted(Comparator.reverseOrder()).toList();
        logs.forEach(log -> log.level = levels.getFirst());
        return this;
    }

    /** Enables occasional short writes and out-of-space errors on the given disk. */
    public LogModel troubled(SimulatedFileLayer disk) {
        troubled = disk;
        return this;
    }

    /** Runs {@code steps} random steps, then simulates a power loss and checks all logs again. */
    public void run(int steps) throws IOException {
        restart(Loss.NONE);
        for (step = 0; step < steps; step++) {
            step();
        }
        restart(Loss.POWER);
        engine().close();
    }

    private enum Loss {
        NONE,
        PROCESS,
        POWER
    }

    private StorageEngine engine() {
        StorageEngine opened = engine;
        if (opened == null) {
            throw new IllegalStateException("the engine is not open");
        }
        return opened;
    }

    private void step() throws IOException {
        int dice = random.nextInt(1000);
        try {
            if (faulty && random.nextInt(30) == 0) {
                failSoon();
            }
            trouble(random.nextInt(30) == 0 ? 50 : 0);
            act(dice);
        } catch (IOException failure) {
            recoverFrom(failure);
        }
        if (dice >= 985) {
            endAbruptly();
        }
    }

    private void act(int dice) throws IOException {
        if (dice < 550) {
            append();
        } else if (dice < 620) {
            doing = "flush";
            engine().flush();
            flushed();
        } else if (dice < 770) {
            endRound();
        } else if (dice < 830) {
            aside();
        } else if (dice < 870) {
            check(any(), "while running");
        } else if (dice < 890) {
            truncate();
        } else if (dice < 915) {
            advanceStart();
        } else if (dice < 925) {
            replace();
        } else if (dice < 935) {
            configure();
        } else if (dice < 950) {
            reopen();
        } else if (dice < 960) {
            delete();
        } else if (dice < 965) {
            closeEngine();
        }
    }

    private void trouble(int chancePerMille) {
        SimulatedFileLayer disk = troubled;
        if (disk != null) {
            disk.on(Trouble.SHORT_WRITE, chancePerMille).on(Trouble.NO_SPACE, chancePerMille);
        }
    }

    private void closeEngine() throws IOException {
        doing = "closing the engine";
        Loss loss = Loss.NONE;
        try {
            engine().close();
        } catch (IOException failure) {
            doing += " (" + failure.getMessage() + ")";
            loss = Loss.PROCESS;
        }
        harness.kill();
        restart(loss);
    }

    private ModelLog any() throws IOException {
        ModelLog log = logs.get(random.nextInt(LOGS));
        if (log.storage == null) {
            doing = "opening log " + log.id;
            log.mayBeAbsent = !log.exists;
            log.exists = true;
            log.storage = engine().openLog(log.id, epoch, config(log));
            log.mayBeAbsent = false;
            long end = log.storage.endOffset();
            if (faulty && end < log.end) {
                failedBeforeClose(log, end);
            }
        }
        return log;
    }

    /**
     * Handles a log that failed in the background and was closed before any call reported the
     * failure. Such a log may have lost its last round, but no acknowledged data.
     */
    private void failedBeforeClose(ModelLog log, long end) {
        require(
                end >= log.acknowledged && log.boundary(end),
                log,
                "after reopening, the end offset is "
                        + end
                        + ", expected a batch boundary at or after "
                        + log.acknowledged
                        + ", the acknowledged end offset");
        log.cut(end);
    }

    private LogConfig config(ModelLog log) {
        int[] sizes = {3_000, 20_000, 200_000, 64 << 20};
        return new LogConfig(log.level, sizes[random.nextInt(sizes.length)], log.start);
    }

    private static LogStorage storage(ModelLog log) {
        LogStorage storage = log.storage;
        if (storage == null) {
            throw new IllegalStateException("log " + log.id + " is not open");
        }
        return storage;
    }

    private void append() throws IOException {
        ModelLog log = any();
        int count = random.nextInt(10) == 0 ? 1 + random.nextInt(40) : 1;
        int size = size();
        long base = log.end;
        long next = base;
        int total = 0;
        var batches = new ArrayList<byte[]>();
        for (int i = 0; i < count; i++) {
            int records = 1 + random.nextInt(4);
            byte[] batch =
                    TestBatches.batch(next, epoch, records, size, 1000 + next, random.nextLong())
                            .array();
            batches.add(batch);
            log.add(batch, next, next + records);
            next += records;
            total += batch.length;
        }
        ByteBuffer run = ByteBuffer.allocate(total);
        batches.forEach(run::put);
        doing = "appending " + total + " bytes at offset " + base + " to log " + log.id;
        storage(log).append(epoch, base, next, run.flip());
        require(
                storage(log).endOffset() == next,
                log,
                "the end offset after an append is "
                        + storage(log).endOffset()
                        + ", expected "
                        + next);
    }

    private int size() {
        return switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> random.nextInt(200);
            case 4, 5, 6, 7 -> random.nextInt(3_000);
            case 8 -> random.nextInt(20_000);
            default -> 0;
        };
    }

    private void endRound() throws IOException {
        doing = "ending a round";
        engine().flush();
        flushed();
        if (random.nextInt(8) != 0) {
            engine().force();
            for (ModelLog log : logs) {
                if (log.level == Durability.DISK && log.storage != null) {
                    log.acknowledged = log.end;
                    log.durable = log.end;
                }
            }
        }
    }

    private void flushed() {
        for (ModelLog log : logs) {
            if (log.storage != null) {
                log.written = log.end;
                if (log.level != Durability.DISK) {
                    log.acknowledged = log.end;
                }
            }
        }
    }

    private void aside() {
        doing = "background work";
        switch (random.nextInt(3)) {
            case 0 -> harness.scheduler().runOne();
            case 1 -> harness.scheduler().runReady();
            default -> harness.scheduler().advanceNanos(40_000_000_000L);
        }
    }

    private void truncate() throws IOException {
        ModelLog log = any();
        if (log.end == log.start) {
            return;
        }
        long offset = log.start + random.nextLong(log.end - log.start + 1);
        int kept = log.bases.size();
        while (kept > 0 && log.ends.get(kept - 1) > offset) {
            kept--;
        }
        long least = kept == 0 ? log.start : log.ends.get(kept - 1);
        long cut = kept < log.bases.size() ? Math.min(offset, log.bases.get(kept)) : offset;
        doing = "truncating log " + log.id + " to offset " + offset;
        if (cut < log.start) {
            return; // This would remove the batch that contains the start offset.
        }
        log.lower(least);
        storage(log).truncate(offset);
        long end = storage(log).endOffset();
        require(
                end >= least && end <= cut,
                log,
                "the end offset after truncation is "
                        + end
                        + ", expected between "
                        + least
                        + " and "
                        + cut);
        cut = end;
        log.cut(cut);
        log.written = Math.min(log.written, cut);
    }

    private void advanceStart() throws IOException {
        ModelLog log = any();
        if (log.acknowledged <= log.start) {
            return;
        }
        long start = log.start + 1 + random.nextLong(log.acknowledged - log.start);
        doing = "advancing the start offset of log " + log.id + " to " + start;
        log.greatestStart = start;
        storage(log).advanceStart(start);
        log.start = start;
        require(
                storage(log).startOffset() == start,
                log,
                "advanceStart left the start offset at " + storage(log).startOffset());
    }

    /** Simulates compaction: removes some batches of a range and rewrites the others. */
    private void replace() throws IOException {
        ModelLog log = any();
        int first = 0;
        while (first < log.bases.size() && log.bases.get(first) < log.start) {
            first++;
        }
        int past = first;
        while (past < log.ends.size() && log.ends.get(past) <= log.acknowledged) {
            past++;
        }
        if (past == first) {
            return;
        }
        int from = first + random.nextInt(past - first);
        int to = from + 1 + random.nextInt(Math.min(20, past - from));
        replace(log, from, to);
    }

    private void replace(ModelLog log, int from, int to) throws IOException {
        var after = new Replaced(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        var fresh = new ArrayList<ByteBuffer>();
        for (int i = 0; i < log.bases.size(); i++) {
            boolean within = i >= from && i < to;
            if (within && random.nextInt(3) == 0) {
                continue;
            }
            after.batches().add(within ? fresh(log.bases.get(i), fresh) : log.batches.get(i));
            after.bases().add(log.bases.get(i));
            after.ends().add(within ? log.bases.get(i) + 1 : log.ends.get(i));
        }
        long begin = log.bases.get(from);
        long end = log.ends.get(to - 1);
        doing = "replacing offsets " + begin + " to " + end + " of log " + log.id;
        log.replaced = after;
        storage(log).replace(begin, end, fresh);
        log.take(after);
        log.replaced = null;
    }

    private byte[] fresh(long base, List<ByteBuffer> fresh) {
        byte[] bytes =
                TestBatches.batch(base, epoch, 1, size(), 1000 + base, random.nextLong()).array();
        fresh.add(ByteBuffer.wrap(bytes).asReadOnlyBuffer());
        return bytes;
    }

    private void configure() throws IOException {
        ModelLog log = any();
        Durability level = levels.get(Math.max(0, random.nextInt(levels.size() + 1) - 1));
        doing = "changing the durability of log " + log.id + " to " + level;
        engine().flush();
        flushed();
        if (log.level == Durability.DISK && random.nextBoolean()) {
            engine().force();
            for (ModelLog each : logs) {
                if (each.level == Durability.DISK && each.storage != null) {
                    each.acknowledged = each.end;
                    each.durable = each.end;
                }
            }
        }
        LogConfig config = config(log);
        storage(log).configure(new LogConfig(level, config.extentBytes(), config.startOffset()));
        log.level = level;
    }

    private void reopen() throws IOException {
        ModelLog log = any();
        doing = "closing log " + log.id;
        LogStorage storage = storage(log);
        log.storage = null;
        storage.close();
        epoch++;
        any();
    }

    private void delete() throws IOException {
        ModelLog log = any();
        doing = "deleting log " + log.id;
        LogStorage storage = storage(log);
        log.storage = null;
        storage.close();
        log.mayBeAbsent = true;
        engine().deleteLog(log.id);
        log.forget();
        require(
                !engine().logs().contains(log.id),
                log,
                "logs() still lists the log after its deletion");
    }

    /** Makes one of the next disk operations fail, not counting reads. */
    private void failSoon() {
        int[] left = {random.nextInt(12)};
        harness.files()
                .faults(
                        (operation, path) -> {
                            boolean changes = operation != VolatileFileLayer.Operation.READ;
                            if (changes && left[0]-- == 0) {
                                throw new IOException("injected: " + operation + " of " + path);
                            }
                        });
    }

    /** Simulates a power loss or a process kill in the middle of an operation. */
    private void endAbruptly() throws IOException {
        Loss loss = random.nextBoolean() ? Loss.POWER : Loss.PROCESS;
        int[] left = {random.nextInt(30)};
        harness.files()
                .faults(
                        (operation, path) -> {
                            if (left[0]-- <= 0) {
                                throw new IOException(
                                        "simulated crash: " + operation + " of " + path);
                            }
                        });
        try {
            while (left[0] > 0) {
                int before = left[0];
                act(random.nextInt(960));
                left[0] = Math.min(left[0], before - 1);
            }
        } catch (IOException gone) {
            doing += ", then a crash of type " + loss + " (" + gone.getMessage() + ")";
        }
        restart(loss);
    }

    private void restart(Loss loss) throws IOException {
        trouble(0);
        switch (loss) {
            case POWER -> harness.crash();
            case PROCESS -> harness.kill();
            case NONE -> {}
        }
        engine = harness.open();
        epoch++;
        for (ModelLog log : logs) {
            log.storage = null;
            boolean present = engine().logs().contains(log.id);
            log.mayBeAbsent |= levels.getFirst() == Durability.MEMORY;
            require(
                    present || !log.exists || log.mayBeAbsent,
                    log,
                    "the log no longer exists after " + doing);
            if (present) {
                reopened(
                        log,
                        loss == Loss.POWER
                                ? log.durable
                                : loss == Loss.PROCESS ? log.written : log.end);
                log.durable = log.end;
            } else {
                log.forget();
            }
        }
    }

    /**
     * Reopens a log, checks its bounds and contents, and updates the model to the data that
     * survived. The end offset must be at least {@code floor}.
     */
    private void reopened(ModelLog log, long floor) throws IOException {
        LogStorage storage = engine().openLog(log.id, epoch, config(log));
        log.storage = storage;
        boolean empty = storage.endOffset() == 0; // A failed creation may leave an empty log.
        require(log.exists || empty, log, "the deleted log reappeared after " + doing);
        log.exists = true;
        log.mayBeAbsent = false;
        long start = storage.startOffset();
        long end = storage.endOffset();
        require(
                start == log.start || start == log.greatestStart,
                log,
                "the start offset is " + start + ", expected " + log.start + ", after " + doing);
        require(
                end >= floor && (end <= log.end || end == start) && log.boundary(end),
                log,
                "the end offset is "
                        + end
                        + ", expected a batch boundary between "
                        + floor
                        + " and "
                        + log.end
                        + ", after "
                        + doing);
        log.start = start;
        log.greatestStart = start;
        log.cut(end);
        log.acknowledged = end;
        log.written = end;
        checkEither(log);
    }

    /**
     * Checks the contents of a log. A replacement that failed or was interrupted by a crash must
     * have been applied either completely or not at all.
     */
    private void checkEither(ModelLog log) throws IOException {
        Replaced replaced = log.replaced;
        log.replaced = null;
        try {
            check(log, "after " + doing);
        } catch (AssertionError different) {
            if (replaced == null) {
                throw different;
            }
            log.take(replaced);
            log.cut(log.end);
            check(log, "assuming that the replacement was applied, after " + doing);
        }
    }

    /**
     * Recovers from a failed disk operation. Logs that reject reads are reopened, and all other
     * logs must be intact.
     */
    private void recoverFrom(IOException failure) throws IOException {
        harness.files().faults((operation, path) -> {});
        trouble(0);
        doing += " (" + failure.getMessage() + ")";
        epoch++;
        for (ModelLog log : logs) {
            recoverOne(log);
        }
    }

    private void recoverOne(ModelLog log) throws IOException {
        if (!log.exists) {
            return;
        }
        if (log.mayBeAbsent && !engine().logs().contains(log.id)) {
            log.forget();
            return;
        }
        LogStorage storage = log.storage;
        if (storage != null && serves(storage)) {
            require(
                    storage.endOffset() == log.end,
                    log,
                    "the log still serves reads, but has the wrong end offset "
                            + storage.endOffset()
                            + " after "
                            + doing);
            log.replaced = null; // A log that is still usable must be unchanged.
            log.start = storage.startOffset();
            log.greatestStart = log.start;
            check(log, "after " + doing);
            return;
        }
        if (storage != null) {
            storage.close();
        }
        long durable = log.durable;
        long acknowledged = log.acknowledged;
        reopened(log, acknowledged);
        log.durable = Math.min(durable, log.end);
        log.acknowledged =
                Math.min(acknowledged, log.end); // Reopening does not acknowledge more data.
    }

    private static boolean serves(LogStorage storage) {
        try {
            storage.read(storage.endOffset(), Long.MAX_VALUE, 1).close();
            return true;
        } catch (IOException failed) {
            return false;
        }
    }

    private void check(ModelLog log, String when) throws IOException {
        LogStorage storage = storage(log);
        require(
                storage.startOffset() == log.start,
                log,
                "wrong start offset " + storage.startOffset() + " " + when);
        require(
                storage.endOffset() == log.end,
                log,
                "wrong end offset " + storage.endOffset() + " " + when);
        int at = 0;
        while (at < log.bases.size() && log.ends.get(at) <= log.start) {
            at++;
        }
        long next = log.start;
        while (next < log.end) {
            int maxBytes = 1 + random.nextInt(30_000);
            long limit = random.nextInt(4) == 0 ? next + 1 + random.nextInt(10) : Long.MAX_VALUE;
            try (LogSlice slice = read(storage, next, limit, maxBytes)) {
                at = compare(log, slice, at, limit, when);
                require(
                        slice.nextOffset() > next,
                        log,
                        "a read makes no progress at offset " + next + " " + when);
                next = slice.nextOffset();
            }
        }
    }

    /**
     * Reads with {@code readIfReady} at even offsets if the log supports it, and with {@code read}
     * otherwise. Both must return the same data.
     */
    private static LogSlice read(LogStorage storage, long offset, long limit, int maxBytes)
            throws IOException {
        boolean even = (offset & 1) == 0;
        LogSlice ready =
                even && storage instanceof ImmediateReads able
                        ? able.readIfReady(offset, limit, maxBytes)
                        : null;
        return ready == null ? storage.read(offset, limit, maxBytes) : ready;
    }

    private int compare(ModelLog log, LogSlice slice, int from, long limit, String when)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(TestBatches.bytes(slice));
        int at = from;
        while (bytes.hasRemaining()) {
            require(
                    at < log.batches.size(),
                    log,
                    "a read returns batches beyond the end offset " + log.end + " " + when);
            byte[] expected = log.batches.get(at);
            boolean same =
                    bytes.remaining() >= expected.length
                            && bytes.slice(bytes.position(), expected.length)
                                    .equals(ByteBuffer.wrap(expected));
            require(
                    same,
                    log,
                    "the batch differs from the expected bytes at offset "
                            + log.bases.get(at)
                            + ": found length "
                            + bytes.getInt(bytes.position() + 8)
                            + " and base offset "
                            + bytes.getLong(bytes.position())
                            + ", expected length "
                            + (expected.length - 12)
                            + ", "
                            + when);
            require(
                    log.bases.get(at) < limit,
                    log,
                    "a read returns a batch at or beyond its limit " + limit + " " + when);
            bytes.position(bytes.position() + expected.length);
            at++;
        }
        long least = at == from ? slice.baseOffset() : log.ends.get(at - 1);
        long most = at == log.bases.size() ? log.end : log.bases.get(at);
        boolean skips = at == from && most < Math.min(limit, log.end);
        require(
                slice.nextOffset() >= least && slice.nextOffset() <= most && !skips,
                log,
                "a slice has the wrong next offset or omits batches " + when);
        return at;
    }

    private void require(boolean condition, ModelLog log, String message) {
        if (!condition) {
            throw new AssertionError(
                    "seed " + seed + ", step " + step + ", log " + log.id + " (" + log.level + "): "
                            + message);
        }
    }
}
