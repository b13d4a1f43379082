// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import java.util.List;

/** The requests that make some changes. The steps of one stage do not depend on each other. */
record Step(Stage stage, List<Change> changes, Runnable requests) {}
