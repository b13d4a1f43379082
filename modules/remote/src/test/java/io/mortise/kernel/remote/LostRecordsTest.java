// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.LongStream;

class LostRecordsTest {
    @Test
    void rangesBeyondTheListAreSummedUpForEachLog() {
        var lost = new LostRecords();

        lost.add(
                "a",
                LongStream.range(0, 1_300)
                        .mapToObj(i -> new LostRecords.Range(2 * i, 2 * i + 1))
                        .toList());
        lost.add("b", List.of(new LostRecords.Range(5, 7), new LostRecords.Range(7, 9)));

        assertThat(lost.count()).isEqualTo(1_304);
        assertThat(lost.ranges())
                .hasSize(1_002)
                .endsWith(
                        "a: offsets 1998 to 1998",
                        "a: 300 further records from offset 2000 to 2598",
                        "b: 4 further records from offset 5 to 8");
    }
}
