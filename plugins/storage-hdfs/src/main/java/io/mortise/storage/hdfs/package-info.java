// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** An object store in a directory of HDFS. */
@NullMarked
package io.mortise.storage.hdfs;

import org.jspecify.annotations.NullMarked;
