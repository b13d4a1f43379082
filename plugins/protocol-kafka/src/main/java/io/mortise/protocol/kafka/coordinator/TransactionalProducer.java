// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

/**
 * The identity that a transactional producer claims. The id and epoch are -1 if it has none yet.
 */
public record TransactionalProducer(String transactionalId, long id, short epoch) {}
