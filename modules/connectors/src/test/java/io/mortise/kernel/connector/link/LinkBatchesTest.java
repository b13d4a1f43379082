// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.connector.SourceRecord;
import io.netty.buffer.ByteBuf;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

class LinkBatchesTest {
    private final List<String> batches = new ArrayList<>();

    @Test
    void gapsBecomePartOfTheBatchBesideThem() throws Exception {
        encode(10, 20, 1, 12, 13, 17);

        assertThat(batches).containsExactly("10..20 [12, 13, 17]");
    }

    @Test
    void aFullBatchEndsAtItsLastRecord() throws Exception {
        encode(0, 9, 100_000, 1, 3, 5);

        assertThat(batches).containsExactly("0..4 [1, 3]", "4..9 [5]");
    }

    @Test
    void aGapBeyondTheRangeOfABatchIsDivided() throws Exception {
        long max = Integer.MAX_VALUE;

        encode(0, 2 * max + 2, 1, max - 1, 2 * max);

        assertThat(batches)
                .containsExactly(
                        "0..2147483647 [2147483646]",
                        "2147483647..4294967294 []",
                        "4294967294..4294967296 [4294967294]");
    }

    @Test
    void offsetsOutOfOrderAppendNothing() {
        assertThatThrownBy(() -> encode(5, 9, 1, 4)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> encode(5, 9, 1, 6, 6))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> encode(5, 9, 1, 9)).isInstanceOf(IllegalArgumentException.class);
        assertThat(batches).isEmpty();
    }

    private void encode(long from, long to, int valueBytes, long... offsets) throws Exception {
        var record = new SourceRecord("t", 0, 1, null, new byte[valueBytes], List.of(), null);
        List<SourceRecord> records = Collections.nCopies(offsets.length, record);
        new LinkBatches(_ -> "none", _ -> false).encode(from, to, records, offsets, this::describe);
    }

    private void describe(ByteBuf batch, long base) {
        BatchFormat.stamp(batch, 0, base, 0);
        var cursor = new RecordCursor();
        cursor.reset(batch, 0);
        List<Long> offsets = new ArrayList<>();
        while (cursor.next()) {
            offsets.add(cursor.offset());
        }
        batches.add(base + ".." + BatchFormat.nextOffset(batch, 0) + " " + offsets);
    }
}
