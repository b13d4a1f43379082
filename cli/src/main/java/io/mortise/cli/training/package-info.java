// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The clients of the training run, from which the JVM builds its AOT cache. They implement just
 * enough of each protocol to exchange messages as real clients do. They run in a separate process,
 * so that the cache contains only the broker's classes and profiles ({@code TrainingTest}).
 */
@NullMarked
package io.mortise.cli.training;

import org.jspecify.annotations.NullMarked;
