// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The sources for Amazon SQS and Kinesis, which call the JSON interfaces of these services. */
@NullMarked
package io.mortise.connector.http.aws;

import org.jspecify.annotations.NullMarked;
