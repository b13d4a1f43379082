// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/** Mapping that the connectors for MongoDB share. They embed the BSON library themselves. */
@NullMarked
package io.mortise.mapping.bson;

import org.jspecify.annotations.NullMarked;
