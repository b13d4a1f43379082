// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.spi.Refusal;
import io.mortise.spi.protocol.AppendStream.Result;

import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A group in a lane.
 *
 * @param abandoned true if nobody waits for it any more, and it should not be sent
 * @param done receives one result for each entry, on any thread
 */
record Submission(Group group, BooleanSupplier abandoned, Consumer<List<Result>> done) {
    void fail(Refusal why) {
        done.accept(Collections.nCopies(group.entries().size(), Result.refused(why, 0)));
    }
}
