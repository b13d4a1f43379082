// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Controls the training run, from which the JVM builds its AOT cache. The protocols bring their own
 * clients, and this package adds one for the admin API ({@code TrainingTest}).
 */
@NullMarked
package io.mortise.cli.training;

import org.jspecify.annotations.NullMarked;
