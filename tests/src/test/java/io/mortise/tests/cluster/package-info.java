// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of a cluster of packaged brokers, whose processes are killed and suspended. */
@NullMarked
package io.mortise.tests.cluster;

import org.jspecify.annotations.NullMarked;
