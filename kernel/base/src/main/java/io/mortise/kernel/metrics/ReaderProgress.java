// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metrics;

import io.mortise.spi.TenantId;

/**
 * The position of a consumer group or a connector in one partition.
 *
 * @param position the number of offsets that the reader has finished, or -1 if it has no position
 *     there
 */
public record ReaderProgress(
        TenantId tenant, String reader, String topic, long position, long lag) {}
