// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

/**
 * A period in which a topic uses, or used, one storage engine.
 *
 * @param number starts at 0 and increases with each change of engine
 * @param engine the engine's name
 * @param partitions the topic's partition count when the engine was chosen; partitions added
 *     afterwards start with this generation or a later one
 */
public record GenerationEntry(int number, String engine, int partitions) {}
