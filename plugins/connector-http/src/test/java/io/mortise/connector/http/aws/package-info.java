// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of the sources for AWS against mocks. ComparedRoutesTest runs them against an emulator. */
@NullMarked
package io.mortise.connector.http.aws;

import org.jspecify.annotations.NullMarked;
