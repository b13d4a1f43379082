// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.Rejections;

import java.util.List;

/** Receives rejected records from a sink task and from the stages before it. */
public interface StagedRejections extends Rejections {
    /** Reports records that the given stage rejected. */
    void add(Stage stage, List<RejectedRecord> records);

    @Override
    default void add(List<RejectedRecord> records) {
        add(Stage.TASK_PUT, records);
    }
}
