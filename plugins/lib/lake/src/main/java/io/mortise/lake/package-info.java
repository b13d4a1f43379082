// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** S3 clients and Parquet files, for the connectors that write to object stores. */
@NullMarked
package io.mortise.lake;

import org.jspecify.annotations.NullMarked;
