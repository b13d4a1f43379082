// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ProcessorMemory.Reservation;
import io.mortise.kernel.connector.state.ChunkIndex;
import io.mortise.kernel.connector.state.StateText;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.ProcessorConnector;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The state of a processor, with the changes since its last commit. A small state is stored inline,
 * among the connector's positions, under keys that begin with a slash, which no topic name does.
 * Once it exceeds {@link #MAX_INLINE_BYTES}, it is a {@link ChunkedState} until it is empty again.
 * Not thread-safe.
 */
final class ProcessorState implements AutoCloseable {
    private static final String ENTRY_PREFIX = "/s/";

    /** The key of the signature's hash, which is stored while there are entries. */
    private static final String SIGNATURE_KEY = "/signature";

    /** The key of {@link ChunkedState#range}. */
    private static final String RANGE_KEY = "/chunks";

    /** Limits what one record must hold: an inline state, or one entry of a chunk. */
    private static final long MAX_INLINE_BYTES = Output.MAX_STATE_BYTES;

    /** The chunks take up to twice the state's size. */
    private static final int STORED_COPIES = 2;

    /** The heap of a map's entry with two strings, apart from their characters. */
    private static final int ENTRY_HEAP_BYTES = 120;

    private final TaskGroup group;
    private final long maxBytes;
    private final Reservation memory;

    /** The hash of the signature, or an empty string for a processor without state. */
    private final String signature;

    private Map<String, String> inline = new HashMap<>();

    /** Null in a trial run, which stores nothing. */
    private @Nullable ChunkedState chunks;

    private Map<String, @Nullable String> changes = new HashMap<>();
    private long changesHeapBytes;
    private long declaredHeapBytes;
    private long bytes;
    private int count;

    /** True while the stored signature is an earlier one. */
    private boolean signatureChanged;

    ProcessorState(TaskGroup group, ProcessorConnector connector) {
        this.group = group;
        this.maxBytes = connector.maxStateBytes(group.settings().connector());
        this.signature = group.hasState() ? TaskGroup.hash(group.stateSignature()) : "";
        this.memory =
                group.services()
                        .memory()
                        .reserve("the connector's state", "Make it keep fewer entries");
    }

    /** Returns true if a key of the stored positions belongs to the state. */
    static boolean owns(String key) {
        return key.startsWith("/");
    }

    /** Tells an operator how to delete the state. */
    static String resetAdvice(String connector) {
        return "run 'mortise connector positions "
                + connector
                + " --reset' while it is paused, which deletes the state and starts from the first"
                + " record";
    }

    /**
     * Replaces the state by the stored one, and discards all changes. Blocks.
     *
     * @throws RefusedException if the stored state cannot be used
     */
    void load(long epoch) throws InterruptedException {
        close();
        Map<String, String> stored = group.backend().readSettled(epoch);
        stored.forEach(
                (key, value) -> {
                    if (key.startsWith(ENTRY_PREFIX)) {
                        inline.put(
                                StateText.unescape(key.substring(ENTRY_PREFIX.length())),
                                StateText.unescape(value));
                    }
                });
        String advice = resetAdvice(group.definition().name());
        chunks =
                new ChunkedState(
                        group.backend().chunks(epoch), memory, group.plugin().random().nextLong());
        if (!chunks.load(stored.get(RANGE_KEY))) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "a part of the connector's state is damaged. Restore a backup, or " + advice);
        }
        entries().forEach((key, value) -> account(key, null, value));
        reserveHeap();
        signatureChanged = !stored.getOrDefault(SIGNATURE_KEY, signature).equals(signature);
        if (signatureChanged && (signature.isEmpty() || !group.acceptsState(committed()))) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the connector's state was computed with other settings. Restore them, or "
                            + advice);
        }
    }

    Map<String, String> committed() {
        return entries() instanceof ChunkIndex index
                ? index.snapshot()
                : Collections.unmodifiableMap(new HashMap<>(inline));
    }

    /**
     * Returns the size at the last commit, as {@link ProcessorConnector#maxStateBytes} counts it.
     */
    long bytes() {
        return bytes;
    }

    private Map<String, String> entries() {
        return chunks == null || chunks.entries().isEmpty() ? inline : chunks.entries();
    }

    void set(String key, @Nullable String value) {
        if (signature.isEmpty()) {
            throw new IllegalStateException("a processor needs a stateSignature to keep state");
        }
        changesHeapBytes += heapOf(key, value) - heapOf(key, changes.put(key, value));
        reserveHeap();
    }

    /**
     * Applies the changes, and returns the changes of the positions that commit them. If those
     * cannot be stored, the caller must {@link #load} the state again. May block.
     *
     * @throws RefusedException if the state is too large
     */
    Map<String, @Nullable String> applyChanges() throws InterruptedException {
        boolean wasEmpty = count == 0;
        accountChanges();
        requireWithinLimit();
        reserveHeap();
        Map<String, @Nullable String> stored = new HashMap<>();
        if (chunks == null || (chunks.entries().isEmpty() && bytes <= MAX_INLINE_BYTES)) {
            applyInline(stored);
        } else if (!changes.isEmpty()) {
            applyChunked(chunks, stored);
        }
        discardChanges();
        reserveHeap();
        if (signatureChanged || wasEmpty != (count == 0)) {
            stored.put(SIGNATURE_KEY, count == 0 ? null : signature);
            signatureChanged = false;
        }
        return stored;
    }

    /** Frees what the last {@link #applyChanges} superseded. Called once its result is stored. */
    void afterCommit() throws InterruptedException {
        if (chunks != null) {
            chunks.deleteObsolete();
        }
    }

    /** Adds the changes to the size, and drops those that have no effect. */
    private void accountChanges() {
        Map<String, String> entries = entries();
        for (var iterator = changes.entrySet().iterator(); iterator.hasNext(); ) {
            var change = iterator.next();
            String old = entries.get(change.getKey());
            if (Objects.equals(old, change.getValue())) {
                iterator.remove();
            } else {
                account(change.getKey(), old, change.getValue());
            }
        }
    }

    private void account(String key, @Nullable String old, @Nullable String value) {
        long entryBytes = sizeOf(key, value);
        if (entryBytes > MAX_INLINE_BYTES) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "one entry of the connector's state would have %d bytes, and the limit is %d bytes. Change its settings so that it keeps less for each key"
                            .formatted(entryBytes, MAX_INLINE_BYTES));
        }
        bytes += entryBytes - sizeOf(key, old);
        count += (value == null ? 0 : 1) - (old == null ? 0 : 1);
    }

    private void requireWithinLimit() {
        if (bytes > maxBytes) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the connector's state would have %d bytes in %d entries, and the limit is %d"
                                    .formatted(bytes, count, maxBytes)
                            + " bytes. Change its settings so that it keeps fewer entries or has a"
                            + " higher limit");
        }
    }

    private void applyInline(Map<String, @Nullable String> stored) {
        changes.forEach(
                (key, value) -> {
                    inline.compute(key, (_, _) -> value);
                    stored.put(inlineKey(key), value == null ? null : StateText.escape(value));
                });
    }

    /** Writes the changes to the chunks, and moves any inline entries there. */
    private void applyChunked(ChunkedState target, Map<String, @Nullable String> stored)
            throws InterruptedException {
        inline.forEach(
                (key, value) -> {
                    stored.put(inlineKey(key), null);
                    if (!changes.containsKey(key)) {
                        changes.put(key, value);
                    }
                });
        inline = new HashMap<>();
        target.write(changes);
        stored.put(RANGE_KEY, target.range());
    }

    /** See {@link Output#reserveHeap}. */
    void declareTaskHeap(long heapBytes) {
        declaredHeapBytes = heapBytes;
        reserveHeap();
    }

    private void reserveHeap() {
        long taskBytes = Math.max(declaredHeapBytes, bytes + (long) ENTRY_HEAP_BYTES * count);
        long heapBytes = STORED_COPIES * bytes + taskBytes + changesHeapBytes;
        if (maxBytes > Output.MAX_STATE_BYTES) {
            memory.resize(heapBytes);
        } else {
            memory.charge(heapBytes); // A state within the default limit is never refused.
        }
    }

    private void discardChanges() {
        changes = new HashMap<>(); // A cleared map would keep the cost of its largest commit.
        changesHeapBytes = 0;
    }

    /** Releases the memory. The state can be loaded again. */
    @Override
    public void close() {
        if (chunks != null) {
            chunks.close();
            chunks = null;
        }
        inline = new HashMap<>();
        discardChanges();
        bytes = 0;
        declaredHeapBytes = 0;
        count = 0;
        memory.release();
    }

    private static String inlineKey(String key) {
        return ENTRY_PREFIX + StateText.escape(key);
    }

    /** Deletions are free, so that a state at the limit can shrink. */
    private static long heapOf(String key, @Nullable String value) {
        return value == null ? 0 : (long) ENTRY_HEAP_BYTES + key.length() + value.length();
    }

    private static long sizeOf(String key, @Nullable String value) {
        return value == null
                ? 0
                : (long) Output.STATE_ENTRY_BYTES
                        + ByteBufUtil.utf8Bytes(key)
                        + ByteBufUtil.utf8Bytes(value);
    }
}
