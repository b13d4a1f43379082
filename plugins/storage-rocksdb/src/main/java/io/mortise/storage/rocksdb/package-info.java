// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The storage engine {@code rocksdb}, which keeps many small logs and ordered key-value spaces in
 * one RocksDB database.
 */
@NullMarked
package io.mortise.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
