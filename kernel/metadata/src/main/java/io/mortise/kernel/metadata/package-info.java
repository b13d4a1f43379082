// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The broker's metadata: topics, partitions, users, rules, plugins and connectors. Commands produce
 * records, a {@link io.mortise.kernel.metadata.MetadataLog} commits them, and only the replay of
 * committed records changes the immutable image that all threads read.
 *
 * <p>Imports {@code compaction}, {@code stream}, {@code runtime} and {@code tier}.
 *
 * <ul>
 *   <li>The same records produce the same state, committed records survive a power loss, and no
 *       producer id is allocated twice ({@code MetadataLogSuite}, {@code LocalMetadataLogTest}).
 *   <li>Existing topics are served while metadata is unavailable ({@code MetadataAwayTest}).
 *   <li>Nothing moves to another shard, even in data of older releases ({@code RecordCodecTest},
 *       {@code OlderDataTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.metadata;

import org.jspecify.annotations.NullMarked;
