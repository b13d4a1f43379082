// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The test kit for protocol plugins. A test extends {@link
 * io.mortise.testing.protocol.ProtocolTck}, and supplies the plugin's bundle and a client.
 */
@NullMarked
package io.mortise.testing.protocol;

import org.jspecify.annotations.NullMarked;
