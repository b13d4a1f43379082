// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** An object store in a directory, such as a large disk or a network file system. */
@NullMarked
package io.mortise.storage.directory;

import org.jspecify.annotations.NullMarked;
