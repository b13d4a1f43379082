// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.TopicId;
import io.mortise.spi.storage.KeyValueBatch;
import io.mortise.spi.storage.KeyValueSpace;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.UUID;

/** The index after a write that reported a failure but was applied. */
class StateIndexTest {
    private static final class FailingSpace implements KeyValueSpace {
        private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        private boolean failing;

        @Override
        public byte @Nullable [] get(byte[] key) {
            return rows.get(key);
        }

        @Override
        public void write(KeyValueBatch batch) throws IOException {
            for (KeyValueBatch.Change change : batch.changes()) {
                if (change instanceof KeyValueBatch.Put put) {
                    rows.put(put.key(), put.value());
                } else {
                    rows.remove(((KeyValueBatch.Delete) change).key());
                }
            }
            if (failing) {
                throw new IOException("failed after the write");
            }
        }

        @Override
        public Snapshot snapshot() {
            throw new AssertionError("a write needs no snapshot");
        }

        @Override
        public void close() {}
    }

    private static void write(StateIndex index, StateIndex.Row row) throws IOException {
        StateIndex.Changes changes = index.new Changes(0);
        changes.put("device", StateIndex.Row.ABSENT, row, 0, new byte[0]);
        changes.write(
                new StateIndex.Checkpoint(
                        new TopicId(new UUID(1, 1)), 1, 1, 1, new long[StateCodec.TALLIES]));
    }

    @Test
    void theNextWriteRemovesTheKeysOfAFailedOne() throws IOException {
        var asleep = new StateIndex.Row(true, false, 2_000);
        var expected = new FailingSpace();
        write(new StateIndex(expected), asleep);

        var space = new FailingSpace();
        var index = new StateIndex(space);
        space.failing = true;
        assertThatThrownBy(() -> write(index, new StateIndex.Row(true, true, 1_000)))
                .isInstanceOf(IOException.class);
        space.failing = false;
        write(index, asleep);

        assertThat(space.rows.keySet()).containsExactlyElementsOf(expected.rows.keySet());
    }
}
