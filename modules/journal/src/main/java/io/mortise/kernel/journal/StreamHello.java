// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import java.util.UUID;

/** Opens a stream to a journal node, which repeats it if it is of that group. */
record StreamHello(int group, UUID identity) {}
