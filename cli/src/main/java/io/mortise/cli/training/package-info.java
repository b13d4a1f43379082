// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The clients of the training run, from which the JVM makes its AOT cache: just enough of each
 * protocol to exchange messages as real clients do. They run in a process of their own, so that the
 * cache holds the broker's classes and profiles only ({@code TrainingTest}).
 */
@NullMarked
package io.mortise.cli.training;

import org.jspecify.annotations.NullMarked;
