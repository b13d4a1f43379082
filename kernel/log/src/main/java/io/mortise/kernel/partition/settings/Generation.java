// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

/**
 * One of the logs that make up a partition. Each change of storage engine starts a new generation.
 *
 * @param number the number of engine changes of the topic before this generation
 * @param engine the name of the storage engine that stores the log
 * @param startOffset the offset at which the log was created
 */
public record Generation(int number, String engine, long startOffset) {}
