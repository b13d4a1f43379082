// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

/** Who a producer says it is; id and epoch are -1 where it has none yet. */
public record TransactionalProducer(String transactionalId, long id, short epoch) {}
