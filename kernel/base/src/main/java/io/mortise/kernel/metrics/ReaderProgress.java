// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metrics;

import io.mortise.spi.TenantId;

/**
 * The position of a consumer group or a connector in one partition.
 *
 * @param position the number of offsets that the reader has finished, or -1 if it has no position
 *     there
 * @param lagKnown false if the reader's total lag is only a lower bound
 */
public record ReaderProgress(
        TenantId tenant, String reader, String topic, long position, long lag, boolean lagKnown) {
    /** Creates the progress of a reader whose lag is known. */
    public ReaderProgress(TenantId tenant, String reader, String topic, long position, long lag) {
        this(tenant, reader, topic, position, lag, true);
    }
}
