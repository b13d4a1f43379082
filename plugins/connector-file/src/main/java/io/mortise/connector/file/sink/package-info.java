// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The file sink task. It writes each line exactly once by storing the committed length of each
 * output file in a position file.
 */
@NullMarked
package io.mortise.connector.file.sink;

import org.jspecify.annotations.NullMarked;
