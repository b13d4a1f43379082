// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Gives marked secrets to all shipped plugins, and searches for them in what a broker shows. */
@NullMarked
package io.mortise.tests.secrets;

import org.jspecify.annotations.NullMarked;
