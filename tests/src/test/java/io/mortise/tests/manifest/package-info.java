// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of {@code --url}, {@code export}, {@code diff} and {@code apply} against real brokers. */
@NullMarked
package io.mortise.tests.manifest;

import org.jspecify.annotations.NullMarked;
