// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import org.apache.kafka.common.Uuid;

/** A partition, identified by topic id and index as in share requests. */
public record PartitionId(Uuid topicId, int index) {}
